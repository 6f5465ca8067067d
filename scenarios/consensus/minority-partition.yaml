lightcone: 2
title: Minority partition
concept: consensus
summary: A partition leaves the Raft leader and one client on the smaller side. Can that client still read?
keywords: [stale leader, CAP, ReadIndex, minority partition]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1, checkQuorum: false }
network: { latency: "lognormal(5ms, 0.4)" }
workload:
  clients: 3
  rate: 30/s
  mix: { read: 70, write: 30 }
  keys: 1
  until: 9s
  policy: { preset: failover, timeout: 400ms, deadline: 1200ms }
  overrides: { c1: { target: n1 } }
faults:
  - { at: 2s, partition: [[n1, n2, c1], [n3, n4, n5, c2, c3]], for: 4s }
run: { until: 10s }
seed: 7
params:
  checkQuorum: { path: cluster.options.checkQuorum, choices: [false, true], label: CheckQuorum }
  reads: { path: cluster.options.reads, choices: [read-index, log, lease, local], label: reads }
checks: [linearizable, raft/*]
metrics: [operations-ok, operations-fail, operations-info, stale-reads, elections, leaderless]
predict:
  question: "c1 can still reach n1. Which of its operations succeed during the partition?"
  at: 2s
  choices: ["Reads and writes", "Only reads", "Neither"]
  answer: 3
  revealAt: 4s
  explanation: Both need a response from three nodes, and n1 reaches only two.
claims:
  - { description: "The old leader remains leader on the minority side.", expect: "role(n1, at=5s) == leader" }
  - { description: "n2 follows it and never sees a higher term.", expect: "term(n2, at=5s) == 1 and role(n2, at=5s) == follower" }
  - { description: "No read is stale.", expect: "metric(stale-reads) == 0" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "The cost is availability: some operations fail or time out.", expect: "metric(operations-info) + metric(operations-fail) > 0" }
  - { description: "The majority side stays available: more than 30 operations succeed in three seconds.", expect: "metric(operations-ok, from=3s, to=6s) > 30" }
  - { description: "With local reads, every read succeeds, and some are stale.", with: { reads: local }, expect: "metric(reads-ok) == metric(reads) and metric(stale-reads) > 0" }
  - { description: "c1 completes nothing during the partition, while every request of c2 and c3 succeeds.", expect: "metric(goodput of c1 from 2.1s to 6s) == 0/s and metric(availability of c2 c3) == 100%" }
lesson: ./minority-partition.md
next: consensus/flapping-link
view:
  figure: { kind: time-series, title: Goodput, series: [goodput of c2 as c2 (majority), goodput of c1 as c1 (minority)], interval: 500ms }
