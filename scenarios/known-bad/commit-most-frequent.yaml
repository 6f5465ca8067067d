lightcone: 2
title: "Known bad: the most frequent match index counts as committed"
concept: consensus
summary: The leader commits up to the most frequent match index instead of the median. It commits an entry that only two of five nodes have.
keywords: [lost write, Raft matchIndex, median]
# n1 and n2 have the write. n3, n4 and n5 each have a different match index, so the index of n1 and n2 is the most frequent.
cluster:
  nodes: 5
  program: raft
  options: { initialLeader: n1, bug: commit-most-frequent }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 3
  target: n1
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 130ms, client: c1, write: [x, 2] }
    - { at: 160ms, client: c2, write: [x, 3] }
    - { at: 1.5s, client: c3, read: x }
faults:
  - { at: 90ms, cut: [n1, n5] }
  - { at: 120ms, cut: [n1, n4] }
  - { at: 150ms, cut: [n1, n3] }
  - { at: 185ms, crash: [n1, n2], for: 1s }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, commit-most-frequent] }
checks: [linearizable: invalid, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - description: The third write was acknowledged, and a later read returns an earlier one.
    expect: outcome(c2, 1) == ok and result(c3, 1) != 3 and check(linearizable) == invalid
  - description: The next leader lacks a committed entry.
    expect: violated(raft/leader-completeness)
