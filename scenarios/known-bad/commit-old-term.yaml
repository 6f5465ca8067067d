lightcone: 2
title: "Known bad: an entry from an earlier term counts as committed"
concept: consensus
summary: Figure 8 of the Raft paper. An entry from an earlier term reaches a majority, counts as committed, and is overwritten.
keywords: [Raft Figure 8, lost write]
# Figure 8 with timed faults: n1 commits an entry of term 1 when it leads again in term 4; n5, elected in term 6, overwrites it.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 300ms, initialLeader: n1, maxBatch: 1, bug: commit-old-term }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 1
  policy: { preset: failover, retry: { maxAttempts: 1 } }
  target: n1
  script: [{ at: 120ms, client: c1, write: [x, 1] }]
faults:
  # (a) The entry of term 1 at index 2 reaches n2 only.
  - { at: 110ms, cut: [n1, [n3, n4, n5]], for: 40ms }
  # (b) Only n5 can be elected, in term 2; its entry at index 2 reaches no other node.
  - { at: 140ms, crash: [n1, n2], for: 290ms }
  - { at: 140ms, crash: [n3, n4], for: 60ms }
  - { at: 414ms, cut: [n5, [n3, n4]], for: 40ms }
  - { at: 420ms, crash: n5, for: 360ms }
  # (c) n1 leads term 4 and replicates index 2 to n3 and n4, but no entry of term 4.
  - { at: 760ms, cut: [n1, [n3, n4]] }
  - { at: 770ms, crash: [n1, n2] }
  # (d) n5 restarts, and its last entry has the higher term.
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, commit-old-term] }
checks: [linearizable, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [leaders, max-term]
claims:
  - description: A later leader lacks an entry that was committed.
    expect: violated(raft/leader-completeness)
