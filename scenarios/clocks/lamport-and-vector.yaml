lightcone: 2
title: Lamport clocks and vector clocks
concept: clocks
summary: Nodes count events instead of reading the time. What do two such timestamps say about cause and effect?
keywords: [Lamport clock, vector clock, concurrent events]
cluster:
  nodes: 3
  program: clocks
  options: { clock: lamport, interval: exponential(150ms) }
  clocks: { n2: { offset: 40ms } }
network: { latency: 5ms }
run: { until: 3s }
seed: 1
params:
  clock: { path: cluster.options.clock, choices: [physical, lamport, vector, hybrid], label: clock }
  nodes: { path: cluster.nodes, choices: [2, 3, 5, 8], label: nodes }
checks: [clocks/*]
metrics: [undetected-concurrency]
predict:
  question: "n2's latest event has the timestamp 4, and n1's has 8. Which of them happened before the other?"
  at: 492ms
  choices: ["n2's event 4", "n1's event 8", "Neither"]
  answer: 3
  revealAt: 500ms
  explanation: No chain of messages connects the two events.
claims:
  - { description: "Whatever the physical clocks show, a cause has a smaller timestamp than its effect.", expect: "check(clocks/clock-condition) == valid and count(backwards) == 0" }
  - { description: "Nodes learn of events that are concurrent with their own.", expect: "metric(undetected-concurrency) > 0" }
  - { description: "The timestamps show none of these pairs as concurrent. They order every pair.", expect: "count(concurrent) == 0" }
  - { description: "The vectors identify concurrent events and put none of them in order.", with: { clock: vector }, expect: "count(concurrent) > 0 and metric(undetected-concurrency) == 0" }
lesson: ./lamport-and-vector.md
next: clocks/hybrid-logical-clock
view:
  selected: n1
  result: "Concurrency goes undetected at {undetected-concurrency} message arrivals"
  figure: { kind: history, title: "Timestamps, compared with one event of n2", from: 400ms, to: 580ms, relativeTo: 492ms }
