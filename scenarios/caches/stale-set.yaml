lightcone: 2
title: Stale set
concept: caches
summary: A read that overlaps a write puts the old value back into the cache, where it stays until the next write.
keywords: [cache invalidation, stale set, memcache lease, cache aside, race condition]
services:
  cache: { program: cache, calls: database, writePolicy: invalidate }
  database: { program: single-node, nodes: 1 }
clients:
  people: { calls: cache, count: 6, thinkTime: 20ms, keys: 5, mix: { read: 70, write: 30 } }
network: { latency: "lognormal(2ms, 1)" }
run: { until: 10s }
params:
  leases: { path: services.cache.leases, choices: [false, true], label: leases }
checks: [linearizable: invalid]
metrics: [stale-reads, hit-ratio]
predict:
  question: "Every write invalidates the cached entry. Can a read that starts after a write has finished still return the old value?"
  at: 1268ms
  choices: ["No, because the entry has been deleted", "Only if a node crashes", "Yes, even though nothing fails"]
  answer: 3
  revealAt: 1345ms
  explanation: "A slow fetch can put the old value back after the invalidation."
claims:
  - { description: "Some reads return a value that was overwritten before they began.", expect: "metric(stale-reads) > 0" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "With leases, no read is stale.", with: { leases: true }, expect: "metric(stale-reads) == 0" }
  - { description: "The operations now interleave differently, and the history is linearizable.", with: { leases: true }, expect: "check(linearizable) == valid" }
lesson: ./stale-set.md
next: caches/write-behind
view:
  result: "{stale-reads} stale reads"
  figure: { kind: history, title: Operations on k1, lanes: [people2, people1, people4, cache, people6], key: k1, annotations: [race], from: 1268ms, to: 1345ms }
