lightcone: 2
title: "Known bad: a shard accepts a write for a key that has left"
concept: replication
summary: A write is delayed on its way to the old shard. It arrives after the key has moved, and is acknowledged but never read.
keywords: [resharding, lost update]
services:
  db:
    program: single-node
    nodes: 1
    shards: { count: 1, maxCount: 2, by: directory, directory: { x: a }, bug: skip-epoch }
clients:
  people:
    calls: db
    policy: { timeout: 1s }
    script:
      - { at: 100ms, client: people1, write: [x, 1] }
      - { at: 200ms, client: people1, write: [x, 2] }
      - { at: 800ms, client: people1, read: x }
faults:
  - { at: 201.5ms, delay-message: [db1, db-a1], sent: 201ms, by: 300ms }
  - { at: 300ms, reshard: db, to: 2, directory: { x: b } }
run: { until: 1s }
params:
  bug: { path: services.db.shards.bug, choices: [none, skip-epoch] }
checks: [linearizable: invalid]
metrics: [keys-moved, stale-reads]
claims:
  - { description: "The write of 2 is acknowledged, but a later read returns 1.", expect: "outcome(people1, 2) == ok and result(people1, 3) == 1 and check(linearizable) == invalid" }
