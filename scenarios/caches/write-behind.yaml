lightcone: 2
title: Write-behind caching
concept: caches
summary: A cache acknowledges writes immediately and flushes them to the database later. When it crashes, the unflushed writes are lost.
keywords: [write-back, write-behind, data loss, write through]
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
  writePolicy: { path: services.cache.writePolicy, choices: [write-behind, write-through], label: write policy }
checks: [linearizable: invalid]
metrics: [lost-updates, stale-reads, write-latency p50]
predict:
  question: "The cache is about to crash. What happens to the writes that it has acknowledged since its last flush?"
  at: 4900ms
  choices: ["They are lost, and no client is told", "They are flushed after the restart", "The clients get an error and repeat them"]
  answer: 1
  revealAt: 7s
  explanation: "These writes existed only in the cache's memory, and their clients had moved on."
claims:
  - { description: "More than 20 acknowledged writes are lost.", expect: "metric(lost-updates) > 20" }
  - { description: "Clients read values that had been overwritten.", expect: "metric(stale-reads) > 0" }
  - { description: "A write takes 10 ms, one round trip to the cache.", expect: "metric(write-latency p50) <= 10ms" }
  - { description: "With write-through, no write is lost.", with: { writePolicy: write-through }, expect: "metric(lost-updates) == 0" }
  - { description: "But a write takes twice as long.", with: { writePolicy: write-through }, expect: "metric(write-latency p50) >= 20ms" }
lesson: ./write-behind.md
next: messages/unbounded-queue
view:
  result: "{lost-updates} writes lost, {write-latency p50} per write"
  figure: { kind: time-series, series: [unflushed-writes of cache], interval: 100ms }
