lightcone: 2
title: "Known bad: a backup accepts writes from an old epoch"
concept: replication
summary: The backup does not check the fencing token, so both primaries can write.
keywords: [fencing token, split brain]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, bug: ignore-epoch }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } }, c2: { target: n2 } }
  script:
    - { at: 900ms, client: c2, write: [x, 2] }
    - { at: 1.2s, client: c1, write: [x, 3] }
    - { at: 1.8s, client: c2, read: x }
faults:
  - { at: 300ms, cut: [n1, n2] }
  - { at: 300ms, cut: [n2, n1] }
  - { at: 1.5s, heal: all }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, ignore-epoch] }
checks: [linearizable: invalid, primary-backup/*, primary-backup/durability: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "Both primaries acknowledge a write.", expect: "outcome(c1, 1) == ok and outcome(c2, 1) == ok" }
  - { description: "One of the two is lost.", expect: "violated(primary-backup/durability)" }
  - { description: "A later read misses it.", expect: "check(linearizable) == invalid and result(c2, 2) == 2" }
