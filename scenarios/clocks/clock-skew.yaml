lightcone: 2
title: Clock skew
concept: clocks
summary: Three nodes timestamp their events with the time of day, and one clock is 40 ms fast. Can the timestamps order the events?
keywords: [clock skew, happened before, wall clock]
cluster:
  nodes: 3
  program: clocks
  options: { clock: physical, interval: exponential(150ms) }
  clocks: { n2: { offset: 40ms } }
network: { latency: 5ms }
run: { until: 3s }
seed: 1
params:
  clock: { path: cluster.options.clock, choices: [physical, lamport, vector, hybrid], label: clock }
  offset: { path: cluster.clocks.n2.offset, choices: ["0", 4ms, 40ms, -40ms], label: clock offset of n2 }
checks: [clocks/*, clocks/clock-condition: invalid]
predict:
  question: "n2 sends a message to n3 when its own clock shows 530 ms. The message takes 5 ms. What timestamp does n3 give its arrival?"
  at: 492ms
  choices: ["495 ms", "535 ms", "575 ms"]
  answer: 1
  revealAt: 496ms
  explanation: "n3's clock is 40 ms behind n2's: 530 − 40 + 5 = 495."
claims:
  - { description: "Messages are received before they were sent.", expect: "count(backwards) > 0" }
  - { description: "So an effect may have a smaller timestamp than its cause.", expect: "violated(clocks/clock-condition)" }
  - { description: "Timestamps also impose an order on concurrent events.", expect: "count(ordered) > 0" }
  - { description: "No message arrives before it was sent, so the clock condition holds.", with: { offset: 4ms }, expect: "count(backwards) == 0 and check(clocks/clock-condition) == valid" }
  - { description: "The counters ignore the skew, so the clock condition holds.", with: { clock: lamport }, expect: "count(backwards) == 0 and check(clocks/clock-condition) == valid" }
lesson: ./clock-skew.md
next: clocks/lamport-and-vector
view: { selected: n1, figure: { kind: history, title: Timestamps, from: 400ms, to: 580ms } }
