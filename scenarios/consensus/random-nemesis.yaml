lightcone: 2
title: Random nemesis
concept: consensus
summary: A nemesis injects crashes, partitions, pauses, slow links and packet loss into a Raft cluster for 43 seconds.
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
  reads: { path: cluster.options.reads, choices: [read-index, lease, log, local], label: reads }
checks: [linearizable, raft/*]
metrics: [elections, leaderless, max-term, operations-ok, operations-fail, operations-info, latency p50, latency p99, stale-reads, operations]
predict:
  question: "Faults strike at random during the next 43 s. What is the worst that the clients experience?"
  at: 2s
  choices: ["Operations without a result", "Reads of outdated values", "Lost acknowledged writes"]
  answer: 1
  revealAt: 45s
  explanation: Raft gives up availability when it must, but never consistency.
claims:
  - { description: "The history is linearizable despite all these faults.", expect: "check(linearizable) == valid" }
  - { description: "No term has two leaders.", expect: "check(raft/election-safety) == valid" }
  - { description: "No committed entry is ever lost.", expect: "check(raft/leader-completeness) == valid" }
  - { description: "After the faults end, there is one stable leader.", expect: "leaders() == 1 and count(elected, from=50s) == 0" }
  - { description: "After the faults end, every operation gets a response.", expect: "metric(operations-info, from=50s) == 0" }
  - { description: "Some operations get no result, but no read is stale.", expect: "metric(operations-info) > 0 and metric(stale-reads) == 0" }
  - { description: "Seven reads return outdated values, and the checker rejects the history.", with: { reads: local }, expect: "metric(stale-reads) == 7 and check(linearizable) == invalid" }
lesson: ./random-nemesis.md
next: replication/what-is-a-replica
view:
  result: "{stale-reads} stale reads in {operations} operations"
  figure: { kind: time-series, title: Goodput and errors, series: [goodput, errors], to: 55s }
