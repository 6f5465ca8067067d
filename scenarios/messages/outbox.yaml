lightcone: 2
title: Written once, and told from there
concept: messages
summary: The shop writes the order and the news of it together. Despite three crashes, the warehouse receives every stored order and carries it out once.
keywords: [transactional outbox, change data capture, cdc, exactly once, idempotent consumer]
services:
  shop: { replicas: 2, concurrency: 20, serviceTime: 1ms, calls: database }
  database: { program: single-node, nodes: 1, options: { cdc: events } }
  events: { program: queue, consumer: warehouse }
  warehouse: { program: single-node, nodes: 1, options: { idempotency: 1min } }
clients:
  people: { calls: shop, count: 4, rate: 40/s, until: 20s, mix: { read: 0, write: 100 }, keys: 20, policy: { timeout: 1s } }
network: { latency: 10ms }
faults:
  - { at: 3s, crash: shop1, for: 1s }
  - { at: 5s, crash: database1, for: 1s }
  - { at: 7s, crash: events1, for: 1s }
run: { until: 30s }
params:
  remembers: { path: services.warehouse.options.idempotency, choices: [1ms, 1min], label: the warehouse remembers an order for }
checks: [at-least-once, at-most-once, ordered-delivery]
metrics: [updates-undelivered, updates-duplicated of warehouse, updates-reordered]
claims:
  - { description: "Despite three crashes, no stored order is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "Each is carried out once.", expect: "metric(updates-duplicated) == 0" }
  - { description: "They come in the order in which they were written.", expect: "metric(updates-reordered) == 0" }
  - { description: "The shop recovers, and the database publishes its backlog.", expect: "metric(recovered) == 1 and metric(recovery-time) > 9s and metric(recovery-time) < 10s" }
  - { description: "A warehouse that does not remember carries some out twice.", with: { remembers: 1ms }, expect: "metric(updates-duplicated of warehouse) > 0" }
lesson: ./outbox.md
next: messages/projection-lag
