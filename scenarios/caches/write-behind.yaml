lightcone: 2
title: Saved, and gone
concept: caches
summary: A cache answers writes at once and tells the database later. When it dies, what it had not told is gone.
keywords: [write-behind, write-back, data loss, write through]
services:
  cache: { program: cache, calls: database, writePolicy: write-behind, flushInterval: 1s }
  database: { program: single-node, nodes: 1 }
clients:
  writers: { calls: cache, count: 5, rate: 40/s, until: 5s, keys: 40, mix: { read: 0, write: 100 } }
  readers: { calls: cache, count: 5, rate: 40/s, keys: 40, mix: { read: 100, write: 0 } }
network: { latency: 5ms }
faults:
  - { at: 5s, crash: cache1, for: 500ms }
run: { until: 10s }
params:
  writes: { path: services.cache.writePolicy, choices: [write-behind, write-through], label: writes go }
checks: [linearizable: invalid]
metrics: [lost-updates, stale-reads, write-latency p50]
claims:
  - { description: "More than 20 acknowledged writes are gone.", expect: "metric(lost-updates) > 20" }
  - { description: "People read values that had been overwritten.", expect: "metric(stale-reads) > 0" }
  - { description: "A write takes 10 ms, the way to the cache and back.", expect: "metric(write-latency p50) <= 10ms" }
  - { description: "Written through, none is lost.", with: { writes: write-through }, expect: "metric(lost-updates) == 0" }
  - { description: "Then a write takes twice as long.", with: { writes: write-through }, expect: "metric(write-latency p50) >= 20ms" }
lesson: ./write-behind.md
next: messages/unbounded-queue
