lightcone: 2
title: Synchronized expiry
concept: caches
summary: A cache fills within a few seconds, and all entries have the same TTL. They expire together and overload the database.
keywords: [cache avalanche, ttl jitter, expiry, thundering herd]
services:
  cache: { program: cache, calls: database, ttl: 20s, singleFlight: true }
  database: { concurrency: 4, serviceTime: 10ms }
clients:
  people: { calls: cache, count: 10, rate: 1000/s, keys: 800, mix: { read: 100, write: 0 } }
  checkout: { calls: database, count: 2, rate: 200/s, from: 5s }
network: { latency: 500us }
run: { until: 60s }
params:
  ttlJitter: { path: services.cache.ttlJitter, choices: [0%, 50%], label: TTL jitter }
metrics: [latency p99 of checkout from 10s to 20s, latency p99 of checkout from 20s to 25s, latency p99 of checkout from 40s to 45s]
predict:
  question: "The first entries are about to expire. Checkout does not use the cache. What happens to its latency?"
  at: 19s
  choices: ["It stays the same", "It rises once, and never again", "It spikes now, and again 20 s later"]
  answer: 3
  revealAt: 25s
  explanation: "Entries that expire together are refetched together, so they expire together again."
claims:
  - { description: "Normally, the p99 latency of checkout is below 30 ms.", expect: "metric(latency p99 of checkout, from=10s, to=20s) < 30ms" }
  - { description: "When the entries expire, it exceeds 200 ms.", expect: "metric(latency p99 of checkout, from=20s, to=25s) > 200ms" }
  - { description: "At the next expiration, it still exceeds 60 ms.", expect: "metric(latency p99 of checkout, from=40s, to=45s) > 60ms" }
  - { description: "With TTL jitter, there is no latency spike.", with: { ttlJitter: 50% }, expect: "metric(latency p99 of checkout, from=20s, to=25s) < 40ms" }
lesson: ./synchronized-expiry.md
next: caches/purge-storm
view:
  result: "Checkout p99 {latency p99 of checkout from 10s to 20s}, then {latency p99 of checkout from 20s to 25s}"
  figure: { kind: time-series, title: Checkout latency, series: [latency-p99 of checkout], from: 10s }
