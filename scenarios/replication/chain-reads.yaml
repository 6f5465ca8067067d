lightcone: 2
title: Chain replication reads
concept: replication
summary: A read goes to one server. A write passes through every server in the chain, in sequence.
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
  latency: { path: network.latency, choices: [1ms, 5ms, 20ms] }
checks: [linearizable, chain/*]
metrics: [read-latency p50, write-latency p50, read-latency min, write-latency min, operations-ok]
predict:
  question: "The chain has four servers, each hop takes 5 ms, and an fsync takes 2 ms. A read takes 10 ms. How long does a write take?"
  at: 100ms
  choices: [22 ms, About 33 ms, "More than 60 ms, because each server responds to its predecessor"]
  answer: 2
  explanation: "5 ms to the head, then four disks and three links (2 + 5 + 2 + 5 + 2 + 5 + 2), and 5 ms from the tail to the client. The write does not wait for acknowledgments between servers."
claims:
  - { description: "A read takes 10 ms: one round trip to one server.", expect: "metric(read-latency p50) == 10ms" }
  - { description: "The fastest write takes 33 ms: it passes through every link and every disk in the chain.", expect: "metric(write-latency min) == 33ms" }
  - { description: "The median write takes more than three times as long as the median read.", expect: "metric(write-latency p50) > 3 * metric(read-latency p50)" }
  - { description: "Every read returns the latest value.", expect: "metric(stale-reads) == 0 and check(linearizable) == valid" }
  - { description: "A server never has an update that its predecessors lack.", expect: "check(chain/update-propagation) == valid" }
lesson: ./chain-reads.md
next: replication/chain-tail-fails
view:
  figure: { kind: time-series, series: [latency-p99, latency-p50] }
  selected: n5
  positions: { n1: [0.5, 0.18], n2: [0.27, 0.68], n3: [0.42, 0.68], n4: [0.57, 0.68], n5: [0.72, 0.68] }
