lightcone: 2
title: "Known bad: a key accepts writes while it is copied"
concept: replication
summary: The router keeps sending writes to the old shard after it has exported the key. The new shard never sees them.
keywords: [resharding, lost update]
services:
  db:
    program: raft
    nodes: 3
    shards: { count: 1, maxCount: 2, by: directory, directory: { x: a }, bug: skip-freeze }
network: { latency: 10ms }
clients:
  people: { calls: db, count: 3, thinkTime: 10ms, from: 1s, keys: 1, mix: { read: 50, write: 50 }, policy: { preset: failover, timeout: 1s } }
faults:
  - { at: 2s, reshard: db, to: 2, directory: { x: b } }
run: { until: 3s }
params:
  bug: { path: services.db.shards.bug, choices: [none, skip-freeze] }
checks: [linearizable: invalid, raft/*]
metrics: [keys-moved, stale-reads]
claims:
  - { description: "After the key has moved, a read misses an acknowledged write.", expect: "metric(keys-moved) == 1 and metric(stale-reads) > 0 and check(linearizable) == invalid" }
