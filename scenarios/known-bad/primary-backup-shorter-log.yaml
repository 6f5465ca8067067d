lightcone: 2
title: "Known bad: a backup with the shorter log takes over"
concept: replication
summary: The first backup to time out takes over. Writes that it had missed are lost.
keywords: [data loss at failover, lost write]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, bug: shorter-log-takes-over }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } } }
  script:
    - { at: 420ms, client: c1, write: [x, 1] }
    - { at: 1.6s, client: c2, read: x }
faults:
  - { at: 410ms, cut: [n1, n2] } # n3 is the only backup that gets the write
  - { at: 450ms, crash: n1, for: 800ms }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, shorter-log-takes-over] }
checks: [linearizable: invalid, primary-backup/*, primary-backup/durability: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "The write was acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "n2, which missed it, takes over.", expect: "leader(at=900ms) == n2 and violated(primary-backup/durability)" }
  - { description: "A later read does not see it.", expect: "check(linearizable) == invalid and result(c2, 1) == none" }
