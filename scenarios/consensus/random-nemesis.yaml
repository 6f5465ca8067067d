lightcone: 2
title: Random nemesis
concept: consensus
summary: A nemesis injects crashes, partitions, pauses, slow links and packet loss for 43 seconds. The history stays linearizable.
keywords: [chaos testing, fault injection, Jepsen, linearizable]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms }
  disk: { fsyncLatency: "uniform(1ms, 4ms)" }
network: { latency: "lognormal(5ms, 0.4)" }
workload: { clients: 5, rate: 50/s, keys: 3, keyDistribution: zipf(1), until: 55s }
nemesis:
  kinds: [crash, partition, pause, isolate, cut, slow-link, packet-loss]
  every: exponential(2s)
  for: exponential(1500ms)
  from: 2s
  quietPeriod: 15s
run: { until: 60s }
seed: 6
params:
  preVote: { path: cluster.options.preVote, choices: [false, true], label: PreVote }
  checkQuorum: { path: cluster.options.checkQuorum, choices: [false, true], label: CheckQuorum }
  reads: { path: cluster.options.reads, choices: [read-index, lease, log, local] }
checks: [linearizable, raft/*]
metrics: [elections, leaderless, max-term, operations-ok, operations-fail, operations-info, latency p50, latency p99, stale-reads]
claims:
  - { description: "The history is linearizable despite all these faults.", expect: "check(linearizable) == valid" }
  - { description: "No term has two leaders.", expect: "check(raft/election-safety) == valid" }
  - { description: "No committed entry is ever lost.", expect: "check(raft/leader-completeness) == valid" }
  - { description: "After the faults end, there is one stable leader.", expect: "leaders() == 1 and count(elected, from=50s) == 0" }
  - { description: "After the faults end, every operation gets a response.", expect: "metric(operations-info, from=50s) == 0" }
lesson: ./random-nemesis.md
next: replication/what-is-a-replica
view: { figure: { kind: time-series, title: Goodput and errors, series: [goodput, errors] } }
