lightcone: 2
title: One message that nobody can digest
concept: messages
summary: One order can never be processed. It fails, returns to the front of the queue, and fails again, while 150 others pile up behind it.
keywords: [poison message, poison pill, dead letter queue, dlq, delivery limit, head-of-line blocking]
services:
  orders: { program: queue, consumer: worker, requeue: head, maxDeliveries: 1000000 }
  worker: { serviceTime: 5ms, calls: store }
  store: { program: single-node, nodes: 1 }
clients:
  people: { calls: orders, count: 2, rate: 20/s, until: 10s, keys: 10, mix: { read: 0, write: 100 }, script: [{ at: 3s, client: people1, cas: [k1, 999, 1] }] }
network: { latency: 2ms }
run: { until: 15s }
params:
  deliveries: { path: services.orders.maxDeliveries, choices: [1000000, 5], label: deliveries at most }
  back: { path: services.orders.requeue, choices: [head, tail], label: goes back to the }
checks: [at-least-once]
metrics: [queue-length max, updates-undelivered, queue-age max]
claims:
  - { description: "From then on nothing is done: 150 messages wait in the end.", expect: "metric(queue-length max) > 140" }
  - { description: "After five deliveries the message is put aside.", with: { deliveries: 5 }, expect: "metric(queue-length max) < 10" }
  - { description: "Then no other message waits longer than a tenth of a second.", with: { deliveries: 5 }, expect: "metric(queue-age max) < 100ms" }
  - { description: "At the end of the queue the bad message does less harm.", with: { back: tail }, expect: "metric(queue-length max) < 10" }
  - { description: "But it is still in the queue at the end, 12 s after it arrived.", with: { back: tail }, expect: "metric(queue-age max) > 11.9s" }
lesson: ./poison-message.md
next: messages/retry-reordering
