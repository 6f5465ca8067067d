lightcone: 2
title: "Known bad: two conflicting transactions both commit"
concept: transactions
summary: Two transactions read the same value and both update it. One of the updates is lost.
keywords: [lost update, first committer wins]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: snapshot-isolation, operationTime: 10ms, bug: no-write-conflict-check }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  style: rw-register
  clients: 3
  script:
    - { at: 0s, client: c3, txn: [[w, x, 1], [w, y, 1]] }
    - { at: 99ms, client: c1, txn: [[r, x], [w, x, 2]] }
    - { at: 104ms, client: c2, txn: [[r, x], [w, x, 3]] }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, no-write-conflict-check] }
checks: [snapshot-isolation: invalid, transactional/*, transactional/first-committer-wins: invalid]
claims:
  - { description: "Both read 1 and both commit.", expect: "outcome(c1, 1) == ok and outcome(c2, 1) == ok" }
  - { description: "An update is lost.", expect: "check(snapshot-isolation) == invalid and violated(transactional/first-committer-wins)" }
