lightcone: 2
title: "Known bad: a commit is acknowledged before it is durable"
concept: transactions
summary: The database loses power after it has acknowledged a commit and before the commit is on the disk.
keywords: [lost write, fsync, power failure]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: serializable, operationTime: 10ms, bug: ack-before-sync }
  disk: { fsyncLatency: 20ms }
network: { latency: 1ms }
workload:
  kind: transactions
  style: rw-register
  clients: 3
  policy: { preset: failover, timeout: 1s }
  script:
    - { at: 101ms, client: c1, txn: [[w, x, 1]] }
    - { at: 500ms, client: c2, txn: [[r, x]] }
faults:
  - { at: 120ms, crash: n1, for: 80ms }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, ack-before-sync] }
checks: [serializable, strict-serializable: invalid, transactional/*]
claims:
  - { description: "The write of x = 1 was acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "c2 does not see it.", expect: "check(strict-serializable) == invalid and check(serializable) == valid" }
