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
  target: n2
  readTarget: n5
  script:
    - { at: 20ms, client: c1, write: [x, 1] }
    - { at: 85ms, client: c2, read: x }
    - { at: 110ms, client: c1, write: [x, 2] }
    - { at: 114ms, client: c2, read: x }
    - { at: 126ms, client: c3, read: x }
    - { at: 180ms, client: c3, read: x }
run: { until: 300ms }
seed: 2
params:
  servers: { path: cluster.nodes, choices: [5, 6, 7, 9], label: nodes including the master }
  reads: { path: cluster.options.reads, choices: [tail, any], label: reads served by }
  readTarget: { path: workload.readTarget, choices: [n5, leader-hint, random], label: read target }
  latency: { path: network.latency, choices: [1ms, 5ms, 20ms], label: network latency }
checks: [linearizable, chain/*]
metrics: [read-latency p50, write-latency p50, read-latency min, write-latency min, operations-ok]
predict:
  question: "A message takes 5 ms, and a disk write 2 ms. A read takes 10 ms. How long does a write to the four servers take?"
  at: 15ms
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
  - { description: "Writes take 47 ms, and reads still take 10 ms.", with: { servers: 7, readTarget: n7 }, expect: "metric(write-latency p50) == 47ms and metric(read-latency p50) == 10ms" }
  - { description: "It is not linearizable: c2 reads 2 at the head, and afterward c3 reads the older 1 at the tail.", with: { reads: any, workload.overrides: { c2: { readTarget: n2 } } }, expect: "result(c2, 2) == 2 and result(c3, 1) == 1 and check(linearizable) == invalid" }
lesson: ./chain-reads.md
next: replication/chain-tail-fails
view:
  figure: { kind: history, from: 0s, to: 200ms }
  selected: n5
