lightcone: 2
title: "Known bad: an entry is acknowledged before fsync"
concept: consensus
summary: All nodes lose power, and an acknowledged write is lost.
keywords: [lost write, fsync, power failure]
cluster:
  nodes: 5
  program: raft
  options: { initialLeader: n1, bug: ack-before-sync }
  disk: { fsyncLatency: 40ms }
network: { latency: 5ms }
workload:
  clients: 2
  target: n1
  script:
    - { at: 200ms, client: c1, write: [x, 1] }
    - { at: 1.5s, client: c2, read: x }
faults:
  - { at: 230ms, crash: all, for: 100ms } # after the acknowledgment, before fsync completes
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, ack-before-sync] }
checks: [linearizable: invalid, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - description: The write was acknowledged.
    expect: outcome(c1, 1) == ok
  - description: A later read does not see it.
    expect: check(linearizable) == invalid and result(c2, 1) == none
  - description: The next leader lacks a committed entry.
    expect: violated(raft/leader-completeness)
