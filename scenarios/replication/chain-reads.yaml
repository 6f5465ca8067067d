lightcone: 2
title: Chain replication reads
concept: replication
summary: Four replicas form a chain, with writes entering at the head and reads served by the tail. How long does each take?
keywords: [chain replication, read latency, write latency]
cluster:
  nodes: 5
  program: chain
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  clients: 3
  thinkTime: exponential(20ms)
  mix: { read: 70, write: 30 }
  keys: 1
  target: n2
  readTarget: leader-hint
run: { until: 4s }
seed: 2
params:
  servers: { path: cluster.nodes, choices: [5, 6, 7, 9], label: nodes including the master }
  reads: { path: cluster.options.reads, choices: [tail, any], label: reads served by }
  readTarget: { path: workload.readTarget, choices: [leader-hint, random], label: read target }
  latency: { path: network.latency, choices: [1ms, 5ms, 20ms], label: network latency }
checks: [linearizable, chain/*]
metrics: [read-latency p50, write-latency p50, read-latency min, write-latency min, operations-ok]
predict:
  question: "A message takes 5 ms, and a disk write 2 ms. A read takes 10 ms. How long does a write to the four servers take?"
  choices: ["22 ms", "33 ms", "48 ms"]
  answer: 2
  revealAt: 80ms
  explanation: "Five messages and four disk writes: 25 ms + 8 ms."
claims:
  - { description: "A read takes 10 ms: one round trip to one server.", expect: "metric(read-latency p50) == 10ms" }
  - { description: "The fastest write takes 33 ms: it passes through every link and every disk in the chain.", expect: "metric(write-latency min) == 33ms" }
  - { description: "The median write takes more than three times as long as the median read.", expect: "metric(write-latency p50) > 3 * metric(read-latency p50)" }
  - { description: "Every read returns the latest value.", expect: "metric(stale-reads) == 0 and check(linearizable) == valid" }
  - { description: "A server never has an update that its predecessors lack.", expect: "check(chain/update-propagation) == valid" }
  - { description: "Writes take 61 ms, and reads still take 10 ms.", with: { servers: 9 }, expect: "metric(write-latency p50) == 61ms and metric(read-latency p50) == 10ms" }
  - { description: "It is not linearizable: servers near the head return writes that the tail does not have yet.", with: { reads: any, readTarget: random }, expect: "check(linearizable) == invalid" }
lesson: ./chain-reads.md
next: replication/chain-tail-fails
view:
  figure: { kind: history, from: 0s, to: 270ms }
  selected: n5
  positions: { n1: [0.5, 0.18], n2: [0.27, 0.68], n3: [0.42, 0.68], n4: [0.57, 0.68], n5: [0.72, 0.68], c1: [0.06, 0], c2: [0.94, 0.3], c3: [0.06, 0.72] }
