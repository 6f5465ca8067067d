lightcone: 2
title: A chain reads fast and writes slowly
concept: replication
summary: A read asks one server. A write passes through all of them, one after the other.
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
  servers: { path: cluster.nodes, choices: [5, 6, 7, 9], label: servers and the master }
  reads: { path: cluster.options.reads, choices: [tail, any], label: who answers reads }
  asked: { path: workload.readTarget, choices: [leader-hint, random], label: whom readers ask }
  latency: { path: network.latency, choices: [1ms, 5ms, 20ms] }
checks: [linearizable, chain/*]
metrics: [read-latency p50, write-latency p50, read-latency min, write-latency min, operations-ok]
predict:
  question: "Four servers, 5 ms from node to node, 2 ms for a sync. A read takes 10 ms. How long does a write take?"
  at: 100ms
  choices: [22 ms, About 33 ms, "More than 60 ms, since each server answers the one before it"]
  answer: 2
  explanation: "5 ms to the head, then four disks and three links: 2 + 5 + 2 + 5 + 2 + 5 + 2, and 5 ms from the tail to the client. Nobody waits for the acknowledgements between servers."
claims:
  - { description: "A read takes 10 ms: one round trip to one server.", expect: "metric(read-latency p50) == 10ms" }
  - { description: "The fastest write takes 33 ms: it has to pass every link and every disk of the chain.", expect: "metric(write-latency min) == 33ms" }
  - { description: "So most writes take more than three times as long as most reads.", expect: "metric(write-latency p50) > 3 * metric(read-latency p50)" }
  - { description: "The server that answers always has the latest value.", expect: "metric(stale-reads) == 0 and check(linearizable) == valid" }
  - { description: "A server never has an update that one before it lacks.", expect: "check(chain/update-propagation) == valid" }
lesson: ./chain-reads.md
next: replication/chain-tail-fails
view:
  selected: n5
  positions: { n1: [0.5, 0.18], n2: [0.27, 0.68], n3: [0.42, 0.68], n4: [0.57, 0.68], n5: [0.72, 0.68] }
