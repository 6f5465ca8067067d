lightcone: 2
title: "Known bad: a shard forgets a prepared transaction"
concept: transactions
summary: A shard crashes between the two phases of a commit and forgets the transaction. Half of it is lost.
keywords: [two-phase commit, lost write, 2PC]
cluster:
  nodes: 2
  program: spanner
  options: { bug: forget-prepared }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  policy: { preset: failover, timeout: 5s, deadline: 5s }
  script:
    - { at: 100ms, client: c1, txn: [[append, x, 1], [append, y, 1]] }
    - { at: 800ms, client: c2, txn: [[r, x], [r, y]] }
faults:
  - { at: 108ms, crash: n2, for: 300ms }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, forget-prepared] }
checks: [read-committed, serializable: invalid, spanner/*]
claims:
  - { description: "The transaction that writes both keys was acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "One of its writes is lost.", expect: "check(serializable) == invalid" }
