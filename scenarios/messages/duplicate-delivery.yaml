lightcone: 2
title: Duplicate delivery
concept: messages
summary: A worker pauses while processing a payment. The visibility timeout expires, the queue redelivers the message, and a customer pays twice.
keywords: [idempotency key, at least once, exactly once, duplicate message, visibility timeout]
services:
  payments: { program: queue, consumer: workers, visibilityTimeout: 2s }
  workers: { replicas: 2, concurrency: 1, serviceTime: 20ms, calls: bank }
  bank: { program: single-node, nodes: 1, options: { idempotency: 1ms } }
clients:
  customers: { calls: payments, count: 3, rate: 40/s, until: 12s, mix: { read: 0, write: 100 }, keys: 10 }
network: { latency: 3ms }
faults:
  - { at: 4s, pause: workers1, for: 3s }
run: { until: 14s }
params:
  idempotency: { path: services.bank.options.idempotency, choices: [1ms, 500ms, 1min], label: idempotency key retention }
checks: [at-least-once, at-most-once: invalid]
metrics: [updates-undelivered, updates-duplicated]
predict:
  question: "The first worker is paused from 4 s to 7 s, with one unacknowledged payment. When does the bank execute that payment?"
  at: 3900ms
  choices: ["Only at 6 s", "Only at 7 s", "At 6 s and at 7 s"]
  answer: 3
  revealAt: 8s
  explanation: "The other worker executes it after the timeout, and the first one does so when it resumes."
claims:
  - { description: "No payment is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "One customer pays twice.", expect: "metric(updates-duplicated) == 1" }
  - { description: "The workers catch up within a second after the pause.", expect: "metric(recovery-time) < 1s" }
  - { description: "If the bank stores idempotency keys for a minute, no customer pays twice.", with: { idempotency: 1min }, expect: "metric(updates-duplicated) == 0" }
  - { description: "Storing the keys for 500 ms is not enough: one customer still pays twice.", with: { idempotency: 500ms }, expect: "metric(updates-duplicated) == 1" }
lesson: ./duplicate-delivery.md
next: messages/publish-subscribe
view:
  result: "Payments executed twice: {updates-duplicated}"
  figure:
    kind: history
    title: One payment
    lanes: [workers, bank]
    trace: { customers: 4015ms }
    from: 3500ms
    to: 8s
