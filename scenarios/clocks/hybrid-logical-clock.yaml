lightcone: 2
title: Hybrid logical clocks
concept: clocks
summary: A hybrid logical clock follows the fastest physical clock that it has seen, and counts events in between.
keywords: [hybrid logical clock, HLC, clock step]
cluster:
  nodes: 3
  program: clocks
  options: { clock: hybrid, interval: exponential(100ms) }
  clocks: { n2: { offset: 40ms }, n3: { offset: -20ms } }
network: { latency: 5ms }
faults:
  - { at: 1500ms, clock-step: n1, by: -300ms }
run: { until: 3s }
seed: 1
params:
  clock: { path: cluster.options.clock, choices: [physical, lamport, vector, hybrid] }
  step: { path: "faults[0].by", choices: ["0", -300ms, 300ms], label: clock step on n1 }
checks: [clocks/*]
predict:
  question: "At 1.5 s, n1's physical clock is set back by 300 ms. What does its hybrid clock show after that?"
  at: 1500ms
  choices: [300 ms less, "No earlier time than before, with an increasing counter", No useful time]
  answer: 2
  explanation: The clock keeps the highest physical time that it has seen. The counter distinguishes events until a message brings a later time or its own clock catches up.
claims:
  - { description: "A cause has a smaller timestamp than its effect, although the clocks are 60 ms apart and one is set back.", expect: "check(clocks/clock-condition) == valid and count(backwards) == 0" }
  - { description: "No hybrid clock is behind its own physical clock, or ahead of all of them.", expect: "check(clocks/hybrid-bound) == valid" }
  - { description: "Like a Lamport clock, it does not show which events are concurrent.", expect: "count(ordered) > 0 and count(concurrent) == 0" }
lesson: ./hybrid-logical-clock.md
next: transactions/lost-update
view: { selected: n1, figure: { kind: history, title: Timestamps, from: 1200ms, to: 2s } }
