lightcone: 2
title: Dual write
concept: messages
summary: A shop writes an order to its database and then publishes an event. It crashes between the two steps, and the warehouse never receives the order.
keywords: [transactional outbox, dual write, change data capture, cdc, event]
services:
  shop: { replicas: 2, concurrency: 20, serviceTime: 1ms, calls: [database, events] }
  database: { program: single-node, nodes: 1 }
  events: { program: queue, consumer: warehouse, prefetch: 20 }
  warehouse: { program: single-node, nodes: 1 }
clients:
  people: { calls: shop, count: 4, rate: 300/s, until: 8s, mix: { read: 0, write: 100 }, keys: 20, policy: { timeout: 1s } }
network: { latency: 10ms }
faults:
  - { at: 4s, crash: shop1, for: 1s }
run: { until: 12s }
checks: [at-least-once: invalid]
metrics: [updates-undelivered of warehouse, updates-undelivered of database]
predict:
  question: "A shop server is about to crash. The database and the queue lose nothing. Does the warehouse learn of every stored order?"
  at: 3900ms
  choices: ["No, a few orders never reach it", "Yes, after the server restarts", "Yes, but it gets a few orders twice"]
  answer: 1
  revealAt: 6s
  explanation: "Only the crashed server knew that these orders still needed an event."
claims:
  - { description: "Six orders are in the database and never reach the warehouse.", expect: "metric(updates-undelivered of warehouse) == 6" }
  - { description: "The database loses no orders.", expect: "metric(updates-undelivered of database) == 0" }
  - { description: "The queue keeps up, and the shop recovers: only the six orders are missing.", expect: "metric(queue-length max) < 10 and metric(recovered) == 1" }
  - { description: "With the two calls swapped, six orders reach the warehouse and are not in the database.", with: { services.shop.calls: [events, database] }, expect: "metric(updates-undelivered of database) == 6 and metric(updates-undelivered of warehouse) == 0" }
lesson: ./dual-write.md
next: messages/outbox
view:
  result: "Warehouse lacks {updates-undelivered of warehouse}, database {updates-undelivered of database}"
  figure:
    kind: time-series
    title: Difference between database and warehouse
    series: [delivery-violations as Orders]
    cumulative: true
    to: 8s
