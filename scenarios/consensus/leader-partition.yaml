lightcone: 2
title: Leader partition
concept: consensus
summary: A network partition leaves two leaders for four seconds. Only one of them can commit.
keywords: [network partition, split brain, stale leader, etcd, MongoDB]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1 }
network: { latency: "lognormal(5ms, 0.4)", loss: 0 }
workload:
  clients: 2
  overrides: { c1: { target: n1, policy: { deadline: 3s } } }
  script:
    - { at: 500ms, client: c1, write: [x, 5] }
    - { at: 1.2s, client: c2, read: x }
    - { at: 2.1s, client: c1, write: [x, 7] }
    - { at: 3s, client: c2, write: [x, 9] }
    - { at: 4.6s, client: c2, read: x }
    - { at: 7s, client: c1, read: x }
    - { at: 8s, client: c2, write: [x, 11] }
    - { at: 9s, client: c1, read: x }
faults:
  - { at: 2s, partition: [[n1, n2, c1], [n3, n4, n5, c2]] }
  - { at: 6s, heal: all }
run: { until: 10s }
seed: 42
params:
  latency: { path: network.latency, choices: ["1ms", "lognormal(5ms, 0.4)", "lognormal(20ms, 0.4)"], label: network latency }
  electionTimeout: { path: cluster.options.electionTimeout, choices: ["150ms..300ms", "300ms..600ms", "1s..2s"], label: election timeout }
  heartbeatInterval: { path: cluster.options.heartbeatInterval, range: [20ms, 140ms], label: heartbeat interval }
  loss: { path: network.loss, range: [0, 0.3], label: message loss }
checks: [linearizable, raft/*]
metrics: [elections, leaderless, max-term, operations-ok, operations-info, latency p99]
predict:
  question: This Raft cluster has two leaders. When the partition heals, what happens to the write of 7?
  at: 4.55s
  choices: [It is applied after the 9, "It is discarded, unacknowledged", "It is acknowledged, then lost"]
  answer: 2
  revealAt: 7.1s
  explanation: n1 reaches only two of five nodes, so it never commits or acknowledges the 7. n4 reaches a majority, and its 9 replaces the 7.
claims:
  - { description: "For four seconds, two nodes act as leader.", expect: "leaders(at=5s) == 2" }
  - { description: "n1 is one of them and is unaware of the other.", expect: "role(n1, at=5s) == leader and leader(at=5s) != n1" }
  - { description: "The majority side elects a leader within a second of the partition.", expect: "count(elected, from=2s, to=3s) >= 1 and count(elected, from=3s) == 0" }
  - { description: "c1 never learns whether its write of 7 took effect.", expect: "outcome(c1, 2) == info" }
  - { description: "c2 writes 9 on the majority side and reads it back.", expect: "outcome(c2, 2) == ok and result(c2, 3) == 9" }
  - { description: "After the partition heals, there is one leader, and n1 is a follower.", expect: "leaders(at=7s) == 1 and role(n1, at=7s) == follower" }
  - { description: "c1 reads 9. Its own write of 7 was discarded.", expect: "result(c1, 3) == 9" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "The larger side now elects its leader between 3 s and 4 s, more than a second after the partition. Until then, neither side can commit.", with: { electionTimeout: 1s..2s }, expect: "count(elected, from=2s, to=3s) == 0 and count(elected, from=3s, to=4s) == 1" }
lesson: ./leader-partition.md
next: consensus/first-election
view:
  from: 1.97s
  speed: 0.04
  selected: n4
  figure: { kind: history, lanes: [n1, c1, n4, c2] }
