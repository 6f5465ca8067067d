lightcone: 2
title: "Known bad: a leader overestimates a follower's log"
concept: consensus
summary: The leader treats heartbeat responses as acknowledgments of later entries. It commits an entry that no majority has.
keywords: [lost write, Raft matchIndex]
# n1 treats heartbeat responses as acknowledgments of a later write, which reached only n2.
cluster:
  nodes: 5
  program: raft
  options: { initialLeader: n1, bug: match-index-too-high }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 3
  target: n1
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 152ms, client: c2, write: [x, 2] }
    - { at: 1.5s, client: c3, read: x }
faults:
  - { at: 156ms, cut: [n1, [n3, n4, n5]] }
  - { at: 166ms, crash: [n1, n2], for: 1s }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, match-index-too-high] }
checks: [linearizable: invalid, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - description: The second write was acknowledged, and a later read returns the first.
    expect: outcome(c2, 1) == ok and result(c3, 1) == 1 and check(linearizable) == invalid
  - description: The next leader lacks a committed entry.
    expect: violated(raft/leader-completeness)
