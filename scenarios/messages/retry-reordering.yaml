lightcone: 2
title: Paid before it was opened
concept: messages
summary: The first of two messages fails once and goes to the end of the queue. The second one overtakes it.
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
  perKey: { path: services.events.orderByKey, choices: [false, true], label: one by one for each key }
  back: { path: services.events.requeue, choices: [tail, original], label: goes back to }
checks: [at-least-once, ordered-delivery: invalid]
metrics: [updates-reordered, updates-undelivered, updates-duplicated]
claims:
  - { description: "Four payments are booked after later ones of the same account.", expect: "metric(updates-reordered) == 4" }
  - { description: "None is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "At its old place, a message is not overtaken.", with: { back: original }, expect: "metric(updates-reordered) == 0" }
  - { description: "With one message at a time per account, no payment is reordered.", with: { perKey: true }, expect: "metric(updates-reordered) == 0" }
lesson: ./retry-reordering.md
next: messages/duplicate-delivery
