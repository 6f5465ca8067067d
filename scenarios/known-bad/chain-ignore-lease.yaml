lightcone: 2
title: "Known bad: a removed tail keeps serving reads"
concept: replication
summary: The tail is partitioned but still running. It serves reads after its lease has expired.
keywords: [stale read, lease]
cluster:
  nodes: 4
  program: chain
  options: { bug: ignore-lease }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms, deadline: 600ms }
  overrides: { c1: { target: n2 }, c2: { target: n4 } }
  script:
    - { at: 200ms, client: c1, write: [x, 1] }
    - { at: 1.2s, client: c1, write: [x, 2] }
    - { at: 1.5s, client: c2, read: x }
faults:
  - { at: 500ms, partition: [[n4, c2], [n1, n2, n3, c1]] }
run: { until: 2.5s }
params:
  bug: { path: cluster.options.bug, choices: [none, ignore-lease] }
checks: [linearizable: invalid, chain/*]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "The other servers continue without it and acknowledge x = 2.", expect: "outcome(c1, 2) == ok and role(n3, at=1.2s) == tail" }
  - { description: "The old tail still serves reads and returns 1.", expect: "result(c2, 1) == 1 and check(linearizable) == invalid" }
