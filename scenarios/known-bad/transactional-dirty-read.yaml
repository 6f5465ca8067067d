lightcone: 2
title: "Known bad: uncommitted data is read"
concept: transactions
summary: A transaction reads a value that another one replaces before it commits.
keywords: [dirty read, intermediate read]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: read-committed, operationTime: 10ms, bug: dirty-read }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  style: rw-register
  clients: 3
  script:
    - { at: 0s, client: c3, txn: [[w, x, 1], [w, y, 1]] }
    - { at: 99ms, client: c1, txn: [[w, x, 2], [w, x, 3]] }
    - { at: 104ms, client: c2, txn: [[r, x]] }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, dirty-read] }
checks: [read-uncommitted, read-committed: invalid, transactional/*]
claims:
  - { description: "c2 reads the value 2, which c1 immediately overwrites.", expect: 'result(c2, 1) == ''[["r","x",2]]''' }
  - { description: "This is an intermediate read.", expect: "check(read-committed) == invalid and check(read-uncommitted) == valid" }
