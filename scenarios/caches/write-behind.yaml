lightcone: 1
title: Saved, and gone
concept: caches
summary: A cache answers writes at once and tells the database later. When it dies, what it had not told is gone.
also: [write-behind, write-back, data loss, write through]
services:
  cache: { program: cache, calls: database, writes: behind, delay: 1s }
  database: { program: single-node, nodes: 1 }
clients:
  writers: { calls: cache, nodes: 5, rate: 40/s, until: 5s, keys: 40, mix: { read: 0, write: 100 } }
  readers: { calls: cache, nodes: 5, rate: 40/s, keys: 40, mix: { read: 100, write: 0 } }
network: { latency: 5ms }
faults:
  - { at: 5s, crash: cache1, for: 500ms }
run: { until: 10s }
params:
  writes: { path: services.cache.writes, choices: [behind, update], label: writes go }
checks: [linearizable: invalid]
metrics: [lost-updates, stale-reads, write-latency p50]
claims:
  - { say: "More than 20 acknowledged writes are gone.", expect: "metric(lost-updates) > 20" }
  - { say: "People read values that had been overwritten.", expect: "metric(stale-reads) > 0" }
  - { say: "A write takes 10 ms, the way to the cache and back.", expect: "metric(write-latency p50) <= 10ms" }
  - { say: "Written through, none is lost.", with: { writes: update }, expect: "metric(lost-updates) == 0" }
  - { say: "Then a write takes twice as long.", with: { writes: update }, expect: "metric(write-latency p50) >= 20ms" }
lesson: ./write-behind.md
next: messages/a-queue-without-a-bound
