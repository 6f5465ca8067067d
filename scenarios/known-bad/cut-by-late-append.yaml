lightcone: 2
title: "Known bad: a delayed AppendEntries truncates newer entries"
concept: consensus
summary: A follower truncates its log after the last entry of each message. An older, shorter message arrives late and removes a committed entry.
keywords: [lost write, reordering, AppendEntries]
# The message that carries the write of y to n2 is delayed by 40 ms. By then n2 also has the write of x = 2, and truncates it.
cluster:
  nodes: 3
  program: raft
  options: { initialLeader: n1, bug: cut-by-late-append }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 3
  target: n1
  script:
    - { at: 60ms, client: c1, write: [x, 1] }
    - { at: 118ms, client: c1, write: [y, 1] }
    - { at: 128ms, client: c2, write: [x, 2] }
    - { at: 1.5s, client: c3, read: x }
faults:
  - { at: 90ms, cut: [n1, n3] }
  - { at: 120ms, slow-link: [n1, n2], add: 40ms, for: 5ms }
  - { at: 162ms, crash: n1, for: 1s }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, cut-by-late-append] }
checks: [linearizable: invalid, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - description: The write of x = 2 was acknowledged, and a later read returns 1.
    expect: outcome(c2, 1) == ok and result(c3, 1) == 1 and check(linearizable) == invalid
  - description: The next leader lacks a committed entry.
    expect: violated(raft/leader-completeness)
