lightcone: 2
title: "Known bad: a replica acknowledges before the write is on disk"
concept: replication
summary: All nodes lose power. A write that w replicas had acknowledged is on no disk.
keywords: [lost write, fsync, power failure]
cluster:
  nodes: 3
  program: quorum
  options: { n: 3, r: 2, w: 2, bug: ack-before-write }
  disk: { fsyncLatency: 40ms }
network: { latency: 5ms }
workload:
  clients: 2
  target: n1
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 1s, client: c2, read: x }
faults:
  - { at: 125ms, crash: all, for: 100ms } # after the acknowledgment, before fsync completes
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, ack-before-write] }
checks: [linearizable: invalid, quorum/*]
metrics: [stale-reads, operations-ok]
claims:
  - { description: The write was acknowledged., expect: "outcome(c1, 1) == ok" }
  - { description: A later read does not see it., expect: "check(linearizable) == invalid and result(c2, 1) == none" }
