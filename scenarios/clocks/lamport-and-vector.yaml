lightcone: 2
title: Lamport clocks and vector clocks
concept: clocks
summary: A Lamport clock orders causes before effects. Only a vector clock shows whether two events are causally related.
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
  clock: { path: cluster.options.clock, choices: [physical, lamport, vector, hybrid] }
  nodes: { path: cluster.nodes, choices: [2, 3, 5, 8] }
checks: [clocks/*]
predict:
  question: "One event has the timestamp 7, another event at another node has 9. Did the first happen before the second?"
  choices: [Yes, No, "Perhaps, or they are concurrent"]
  answer: 3
  explanation: A cause always has the smaller timestamp. But a smaller timestamp does not imply causality, because concurrent events also get different timestamps.
claims:
  - { description: "Whatever the physical clocks show, a cause has a smaller timestamp than its effect.", expect: "check(clocks/clock-condition) == valid and count(backwards) == 0" }
  - { description: "Nodes learn of events that are concurrent with their own.", expect: "count(ordered) > 0" }
  - { description: "The timestamps show none of these pairs as concurrent. They order every pair.", expect: "count(concurrent) == 0" }
lesson: ./lamport-and-vector.md
next: clocks/hybrid-logical-clock
view: { selected: n1, figure: { kind: history, title: Timestamps, to: 700ms } }
