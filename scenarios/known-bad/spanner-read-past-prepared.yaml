lightcone: 2
title: "Known bad: a read does not wait for a prepared transaction"
concept: transactions
summary: A shard serves a read while a transaction with an earlier timestamp is still committing.
keywords: [two-phase commit, read skew, 2PC]
cluster:
  nodes: 2
  program: spanner
  options: { bug: read-past-prepared }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  kind: transactions
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 100ms, client: c1, txn: [[append, x, 1], [append, y, 1]] }
    - { at: 122ms, client: c2, txn: [[r, x], [r, y]] }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, read-past-prepared] }
checks: [read-committed, serializable: invalid, spanner/*]
claims:
  - { description: "c2 sees half of a transaction.", expect: "check(serializable) == invalid and check(read-committed) == valid" }
