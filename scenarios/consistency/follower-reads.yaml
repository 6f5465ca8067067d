lightcone: 2
title: Follower reads
concept: consistency
summary: Writes go through the leader, but any replica serves reads. All clients see the same order of writes, but some see it late.
keywords: [sequential consistency, follower read, stale read, ZooKeeper]
cluster:
  nodes: 3
  program: raft
  options: { reads: local, initialLeader: n1, electionTimeout: 1s..2s, heartbeatInterval: 50ms }
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: n3, latency: 250ms }]
workload:
  clients: [ann, bob]
  overrides: { ann: { target: n1 }, bob: { target: n3 } }
  script:
    - { at: 200ms, client: ann, write: [x, 1] }
    - { at: 700ms, client: bob, read: x }
    - { at: 800ms, client: ann, write: [x, 2] }
    - { at: 900ms, client: bob, read: x }
    - { at: 1400ms, client: bob, read: x }
run: { until: 1500ms }
seed: 1
params:
  reads: { path: cluster.options.reads, choices: [local, read-index], label: reads }
  linkLatency: { path: "network.links[0].latency", choices: [5ms, 100ms, 250ms], label: latency from n1 to n3 }
checks: [linearizable: invalid, sequential, raft/*]
metrics: [stale-reads, read-latency mean, operations-ok]
predict:
  question: "ann's write of 2 was acknowledged at 821 ms. bob reads from n3 at 900 ms. What does he get?"
  at: 890ms
  choices: ["1, the old value", "2, the new value", Nothing until n3 has the 2]
  answer: 1
  revealAt: 915ms
  explanation: n3 serves the read from its local state. The 2 is committed on n1 and n2 but is still in flight to n3.
claims:
  - { description: "ann's write of 2 is acknowledged within 60 ms, before bob reads.", expect: "outcome(ann, 2) == ok and metric(write-latency max) < 60ms" }
  - { description: "bob still reads 1.", expect: "result(bob, 2) == 1" }
  - { description: "Later he reads 2.", expect: "result(bob, 3) == 2" }
  - { description: "The history is not linearizable, but it is sequentially consistent.", expect: "check(linearizable) == invalid and check(sequential) == valid" }
  - { description: "n3 redirects bob to the leader, which returns 2. Reads are slower, but linearizable.", with: { reads: read-index }, expect: "result(bob, 2) == 2 and metric(read-latency mean) > 20ms and check(linearizable) == valid" }
lesson: ./follower-reads.md
next: consistency/read-your-writes
view: { selected: n3, figure: { kind: history } }
