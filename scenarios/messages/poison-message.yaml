lightcone: 1
title: One message that nobody can digest
concept: messages
summary: One order can never be processed. It fails, returns to the front of the queue, and fails again, while 150 others pile up behind it.
also: [poison message, poison pill, dead letter queue, dlq, delivery limit, head-of-line blocking]
services:
  orders: { program: queue, calls: worker, back: front, deliveries: 1000000 }
  worker: { work: 5ms, calls: store }
  store: { program: single-node, nodes: 1 }
clients:
  people: { calls: orders, nodes: 2, rate: 20/s, until: 10s, keys: 10, mix: { read: 0, write: 100 }, script: [{ at: 3s, client: people1, cas: [k1, 999, 1] }] }
network: { latency: 2ms }
run: { until: 15s }
params:
  deliveries: { path: services.orders.deliveries, choices: [1000000, 5], label: deliveries at most }
  back: { path: services.orders.back, choices: [front, end], label: goes back to the }
checks: [at-least-once]
metrics: [queue-length max, updates-undelivered, queue-age max]
claims:
  - { say: "From then on nothing is done: 150 messages wait in the end.", expect: "metric(queue-length max) > 140" }
  - { say: "After five deliveries the message is put aside.", with: { deliveries: 5 }, expect: "metric(queue-length max) < 10" }
  - { say: "Then no other message waits longer than a tenth of a second.", with: { deliveries: 5 }, expect: "metric(queue-age max) < 100ms" }
  - { say: "At the end of the queue the bad message does less harm.", with: { back: end }, expect: "metric(queue-length max) < 10" }
  - { say: "But it is still in the queue at the end, 12 s after it arrived.", with: { back: end }, expect: "metric(queue-age max) > 11.9s" }
lesson: ./poison-message.md
next: messages/the-order-that-a-retry-breaks
