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
  question: "More than 20 payments will arrive during the outage. Each attempt times out after 100 ms. How many are overtaken by later ones?"
  at: 3900ms
  choices: ["None, with only one worker", "About 4", "All of them"]
  answer: 2
  revealAt: 6s
  explanation: "Only four attempts fit into the outage. Those payments go to the tail, and the rest keep their order."
claims:
  - { description: "Four payments are applied after later payments to the same account.", expect: "metric(updates-reordered) == 4" }
  - { description: "No payment is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "If failed messages return to their original position, no payment is reordered.", with: { requeue: original }, expect: "metric(updates-reordered) == 0" }
  - { description: "With one message at a time per account, no payment is reordered.", with: { orderByKey: true }, expect: "metric(updates-reordered) == 0" }
lesson: ./retry-reordering.md
next: messages/duplicate-delivery
view:
  result: "Payments out of order: {updates-reordered}"
  figure:
    kind: time-series
    title: Overtaken payments, by time of arrival
    series: [delivery-violations as Overtaken]
    cumulative: true
    from: 3s
    to: 7s
