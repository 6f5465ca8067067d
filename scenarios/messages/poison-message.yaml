lightcone: 2
title: Poison message
concept: messages
summary: One order can never be processed. It fails, returns to the head of the queue, and fails again, while 150 others pile up behind it.
keywords: [dead letter queue, poison message, poison pill, dlq, delivery limit, head-of-line blocking]
services:
  orders: { program: queue, consumer: worker, requeue: head, maxDeliveries: 1000000 }
  worker: { serviceTime: 5ms, calls: store }
  store: { program: single-node, nodes: 1 }
clients:
  people: { calls: orders, count: 2, rate: 20/s, arrivals: constant, until: 10.5s, keys: 10, mix: { read: 0, write: 100 }, script: [{ at: 3s, client: people1, cas: [k1, 999, 1] }] }
network: { latency: 2ms }
run: { until: 15s }
params:
  maxDeliveries: { path: services.orders.maxDeliveries, choices: [1000000, 5], label: max deliveries }
  requeue: { path: services.orders.requeue, choices: [head, tail], label: requeue position }
checks: [at-least-once]
metrics: [queue-length max, updates-undelivered, queue-age max]
predict:
  question: "One order is about to fail on every attempt. The queue, the worker and the store stay healthy. What happens to later orders?"
  at: 2900ms
  choices: ["None of them is processed", "They are processed, but more slowly", "They are processed as usual"]
  answer: 1
  revealAt: 8s
  explanation: "The failed order returns to the head, so it is always the next one to be delivered."
claims:
  - { description: "The poison message blocks the queue: about 150 messages are waiting at the end.", expect: "metric(queue-length max) > 140" }
  - { description: "With a limit of five deliveries, the message is dead-lettered and the queue stays short.", with: { maxDeliveries: 5 }, expect: "metric(queue-length max) < 10" }
  - { description: "With that limit, no other message waits longer than 100 ms.", with: { maxDeliveries: 5 }, expect: "metric(queue-age max) < 100ms" }
  - { description: "If the poison message is requeued at the tail, the queue stays short.", with: { requeue: tail }, expect: "metric(queue-length max) < 10" }
  - { description: "But it is still in the queue at the end, 12 s after it arrived.", with: { requeue: tail }, expect: "metric(queue-age max) > 11.9s" }
lesson: ./poison-message.md
next: messages/retry-reordering
view:
  result: "Queued orders: up to {queue-length max}"
  figure:
    kind: time-series
    title: Deliveries to the worker
    series: [redeliveries of orders as Same order again, throughput of orders as Orders processed]
    interval: 500ms
