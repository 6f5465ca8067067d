lightcone: 2
title: Retry reordering
concept: messages
summary: The first of two messages fails once and is requeued at the tail. The second one overtakes it.
keywords: [message ordering, fifo queue, message groups, requeue, partition key]
services:
  events: { program: queue, consumer: workers, requeue: tail }
  workers: { replicas: 1, serviceTime: 5ms, calls: accounts, policy: { timeout: 100ms } }
  accounts: { program: single-node, nodes: 1 }
clients:
  people: { calls: events, count: 3, rate: 60/s, until: 8s, keys: 5, mix: { read: 0, write: 100 } }
network: { latency: 2ms }
faults:
  - { at: 4s, crash: accounts1, for: 400ms }
run: { until: 14s }
params:
  orderByKey: { path: services.events.orderByKey, choices: [false, true], label: order by key }
  requeue: { path: services.events.requeue, choices: [tail, original], label: requeue position }
checks: [at-least-once, ordered-delivery: invalid]
metrics: [updates-reordered, updates-undelivered, updates-duplicated]
predict:
  question: "The database is about to be down briefly. With one queue and one worker, what happens to the payments?"
  at: 3900ms
  choices: ["All are applied, in their original order", "All are applied, but some out of order", "Those sent during the outage are lost"]
  answer: 2
  revealAt: 6s
  explanation: "A failed payment goes to the tail, behind later payments to the same account."
claims:
  - { description: "Four payments are applied after later payments to the same account.", expect: "metric(updates-reordered) == 4" }
  - { description: "No payment is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "If failed messages return to their original position, no payment is reordered.", with: { requeue: original }, expect: "metric(updates-reordered) == 0" }
  - { description: "With one message at a time per account, no payment is reordered.", with: { orderByKey: true }, expect: "metric(updates-reordered) == 0" }
lesson: ./retry-reordering.md
next: messages/duplicate-delivery
view:
  figure:
    kind: time-series
    title: Payments applied out of order
    series: [delivery-violations as Reordered]
    cumulative: true
    from: 3s
    to: 7s
