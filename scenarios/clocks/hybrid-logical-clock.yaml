lightcone: 2
title: Hybrid logical clocks
concept: clocks
summary: A timestamp combines the time of day with a counter. What happens to it when a node's clock is set back?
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
  clock: { path: cluster.options.clock, choices: [physical, lamport, vector, hybrid], label: clock }
  step: { path: "faults[0].by", choices: ["0", -300ms, 300ms], label: clock step on n1 }
checks: [clocks/*]
metrics: [timestamp-inversions]
predict:
  question: "At 1.5 s, a faulty time server sets n1's physical clock back by 300 ms. What happens to n1's timestamps?"
  at: 1500ms
  choices: ["They jump back by 300 ms", "They keep increasing", "They repeat for 300 ms"]
  answer: 2
  revealAt: 1560ms
  explanation: The time part never decreases, and the counter distinguishes the events.
claims:
  - { description: "A cause has a smaller timestamp than its effect, although the clocks are 60 ms apart and one is set back.", expect: "check(clocks/clock-condition) == valid and metric(timestamp-inversions) == 0" }
  - { description: "No hybrid clock is behind its own physical clock, or ahead of all of them.", expect: "check(clocks/hybrid-bound) == valid" }
  - { description: "Like a Lamport clock, it does not show which events are concurrent.", expect: "count(ordered) > 0 and count(concurrent) == 0" }
  - { description: "Some effects now have smaller timestamps than their causes.", with: { clock: physical }, expect: "violated(clocks/clock-condition) and metric(timestamp-inversions) > 0" }
  - { description: "Causes still precede effects, and no timestamp is ahead of the fastest clock, now n1's.", with: { step: 300ms }, expect: "check(clocks/clock-condition) == valid and check(clocks/hybrid-bound) == valid" }
lesson: ./hybrid-logical-clock.md
next: transactions/lost-update
view:
  selected: n1
  result: "{timestamp-inversions} messages go back in time"
  figure: { kind: history, title: Timestamps, from: 1350ms, to: 1800ms }
