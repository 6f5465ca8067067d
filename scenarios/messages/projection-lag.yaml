lightcone: 2
title: Projection lag
concept: messages
summary: Writes go to a log, and reads go to a view that is updated asynchronously. A client that reads right after its own write often gets the old value.
keywords: [cqrs, event sourcing, projection, read model, read your writes, materialized view]
services:
  shop: { replicas: 2, concurrency: 20, serviceTime: 1ms, calls: [{ to: orders, only: writes }, { to: view, only: reads }] }
  orders: { program: single-node, nodes: 1, options: { cdc: { to: view, pollInterval: 200ms } } }
  view: { program: single-node, nodes: 1 }
clients:
  customer:
    calls: shop
    count: 1
    script:
      - { at: 100ms, client: customer1, write: [x, 1] }
      - { at: 1030ms, client: customer1, read: x }
      - { at: 1080ms, client: customer1, write: [x, 2] }
      - { at: 1130ms, client: customer1, read: x }
      - { at: 1350ms, client: customer1, read: x }
network: { latency: 2ms }
run: { until: 2s }
params:
  pollInterval: { path: services.orders.options.cdc.pollInterval, choices: [200ms, 1ms], label: poll interval }
checks: [read-your-writes: invalid, monotonic-reads, at-least-once]
metrics: [stale-reads, updates-undelivered of view]
predict:
  question: "A customer updates an order, gets a confirmation, and reloads it right away. What can the customer see?"
  at: 1050ms
  choices: ["Always the update, or a newer one", "An error, until the view has caught up", "The order as it was before the update"]
  answer: 3
  revealAt: 1150ms
  explanation: "The log confirms the write before the view has received it."
claims:
  - { description: "The customer writes 2, reads 1, and later reads 2.", expect: "result(customer1, 4) == 1 and result(customer1, 5) == 2" }
  - { description: "After writing a value, clients can still read the previous one.", expect: "check(read-your-writes) == invalid" }
  - { description: "No write is lost on the way to the view.", expect: "metric(updates-undelivered of view) == 0" }
  - { description: "Reads are monotonic: a client never sees an older value after a newer one.", expect: "check(monotonic-reads) == valid" }
  - { description: "With a 1 ms poll interval, read-your-writes holds in this run.", with: { pollInterval: 1ms }, expect: "check(read-your-writes) == valid" }
lesson: ./projection-lag.md
next: messages/polling-or-push
view: { figure: { kind: history, from: 1s, to: 1400ms } }
