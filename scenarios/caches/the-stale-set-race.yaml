lightcone: 1
title: An old value comes back into the cache
concept: caches
summary: A read that overlaps a write puts the old value back into the cache, where it stays until the next write.
also: [stale set, cache invalidation, memcache lease, cache aside, race condition]
services:
  cache: { program: cache, calls: database, writes: delete }
  database: { program: single-node, nodes: 1 }
clients:
  people: { calls: cache, nodes: 6, think: 20ms, keys: 5, mix: { read: 70, write: 30 } }
network: { latency: "lognormal(2ms, 1)" }
run: { until: 10s }
params:
  leases: { path: services.cache.leases, choices: [false, true], label: leases }
checks: [linearizable: invalid]
metrics: [stale-reads, hit-ratio]
claims:
  - { say: "Some reads return a value that was overwritten before they began.", expect: "metric(stale-reads) > 0" }
  - { say: "So the history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { say: "With leases no read is stale.", with: { leases: true }, expect: "metric(stale-reads) == 0" }
  - { say: "And the history is linearizable.", with: { leases: true }, expect: "check(linearizable) == valid" }
lesson: ./the-stale-set-race.md
next: caches/write-behind
