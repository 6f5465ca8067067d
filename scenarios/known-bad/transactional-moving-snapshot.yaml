lightcone: 2
title: "Known bad: a snapshot that moves"
concept: transactions
summary: A transaction reads the latest versions instead of its snapshot. It sees half of another transaction's writes.
keywords: [read skew, non-repeatable read]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: snapshot-isolation, operationTime: 10ms, bug: moving-snapshot }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  style: rw-register
  clients: 3
  script:
    - { at: 0s, client: c3, txn: [[w, x, 1], [w, y, 1]] }
    - { at: 99ms, client: c1, txn: [[r, x], [r, x], [r, x], [r, x], [r, y]] }
    - { at: 104ms, client: c2, txn: [[w, x, 2], [w, y, 2]] }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, moving-snapshot] }
checks: [read-committed, snapshot-isolation: invalid, transactional/*]
claims:
  - { description: "c1 sees two states of the database.", expect: "check(snapshot-isolation) == invalid and check(read-committed) == valid" }
