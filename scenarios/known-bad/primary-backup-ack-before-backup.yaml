lightcone: 2
title: "Known bad: acknowledged before a backup has it"
concept: replication
summary: The primary counts a write as replicated as soon as it has sent it.
keywords: [lost write, synchronous replication]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, bug: ack-before-backup }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } } }
  script:
    - { at: 300ms, client: c1, write: [x, 1] }
    - { at: 1.5s, client: c2, read: x }
faults:
  - { at: 290ms, cut: [n1, [n2, n3]] }
  - { at: 400ms, crash: n1, for: 800ms }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, ack-before-backup] }
checks: [linearizable: invalid, primary-backup/*, primary-backup/durability: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "The write was acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "The next primary lacks it.", expect: "violated(primary-backup/durability)" }
  - { description: "A later read does not see it.", expect: "check(linearizable) == invalid and result(c2, 1) == none" }
