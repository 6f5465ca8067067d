lightcone: 2
title: "Known bad: reads without locks"
concept: transactions
summary: Values that a transaction has read change before it commits. The result is write skew.
keywords: [write skew, two-phase locking]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: serializable, operationTime: 10ms, bug: no-read-locks }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  style: rw-register
  clients: 3
  script:
    - { at: 0s, client: c3, txn: [[w, x, 1], [w, y, 1]] }
    - { at: 99ms, client: c1, txn: [[r, x], [r, y], [w, x, 2]] }
    - { at: 104ms, client: c2, txn: [[r, x], [r, y], [w, y, 2]] }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, no-read-locks] }
checks: [read-committed, serializable: invalid, transactional/*]
claims:
  - { description: "Each writes what the other has read: write skew.", expect: "check(serializable) == invalid and check(read-committed) == valid" }
