lightcone: 2
title: "Known bad: nodes vote for a candidate whose log is behind"
concept: consensus
summary: A node that missed a write has the highest term and is elected. The write is lost.
keywords: [lost write, Raft election restriction]
# n5 misses a write. When it rejoins, it has the highest term and is elected.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 300ms..330ms, initialLeader: n1, bug: skip-log-check }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  target: n1
  script:
    - { at: 200ms, client: c1, write: [x, 1] }
    - { at: 1.5s, client: c2, read: x }
faults:
  - { at: 100ms, isolate: n5, for: 901ms }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, skip-log-check] }
checks: [linearizable: invalid, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - description: n5 leads without the write that was acknowledged.
    expect: outcome(c1, 1) == ok and leader(at=1.4s) == n5
  - description: The write is lost.
    expect: check(linearizable) == invalid and violated(raft/leader-completeness)
