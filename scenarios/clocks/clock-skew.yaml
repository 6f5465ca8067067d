lightcone: 2
title: Clock skew
concept: clocks
summary: Three nodes timestamp their events with wall-clock time. One clock is 40 ms fast, so some effects appear to precede their causes.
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
  clock: { path: cluster.options.clock, choices: [physical, lamport, vector, hybrid] }
  offset: { path: cluster.clocks.n2.offset, choices: ["0", 4ms, 40ms, -40ms], label: clock offset of n2 }
checks: [clocks/*, clocks/clock-condition: invalid]
predict:
  question: "n2's clock is 40 ms fast, and a message takes 5 ms. n2 sends to n1 when its clock shows 140 ms. What does n1's clock show when the message arrives?"
  choices: ["105 ms", "145 ms", "140 ms: clocks are set by messages"]
  answer: 1
  explanation: When n2's clock shows 140 ms, n1's shows 100 ms, and a message takes 5 ms. By the timestamps it is received 35 ms before it was sent.
claims:
  - { description: "Messages are received before they were sent.", expect: "count(backwards) > 0" }
  - { description: "So an effect may have a smaller timestamp than its cause.", expect: "violated(clocks/clock-condition)" }
  - { description: "Timestamps also impose an order on concurrent events.", expect: "count(ordered) > 0" }
lesson: ./clock-skew.md
next: clocks/lamport-and-vector
view: { selected: n1, figure: { kind: history, title: Timestamps, to: 700ms } }
