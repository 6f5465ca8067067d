lightcone: 1
title: Everything ends at once
concept: caches
summary: The cache was filled within a few seconds, so all of its entries expire within a few seconds.
also: [cache avalanche, ttl jitter, expiry, thundering herd]
services:
  cache: { program: cache, calls: database, ttl: 20s, singleFlight: true }
  database: { slots: 4, work: 10ms }
clients:
  people: { calls: cache, nodes: 10, rate: 1000/s, keys: 800, mix: { read: 100, write: 0 } }
  checkout: { calls: database, nodes: 2, rate: 200/s, from: 5s }
network: { latency: 500us }
run: { until: 60s }
params:
  jitter: { path: services.cache.jitter, choices: [0%, 50%], label: jitter }
metrics: [latency p99 of checkout from 10s to 20s, latency p99 of checkout from 20s to 25s, latency p99 of checkout from 40s to 45s]
claims:
  - { say: "Usually a checkout takes less than 30 ms.", expect: "metric(latency p99 of checkout, from=10s, to=20s) < 30ms" }
  - { say: "When the entries end, one in a hundred takes more than 200 ms.", expect: "metric(latency p99 of checkout, from=20s, to=25s) > 200ms" }
  - { say: "In the next wave, one in a hundred still takes more than 60 ms.", expect: "metric(latency p99 of checkout, from=40s, to=45s) > 60ms" }
  - { say: "With jitter there is no wave.", with: { jitter: 50% }, expect: "metric(latency p99 of checkout, from=20s, to=25s) < 40ms" }
lesson: ./everything-ends-at-once.md
next: caches/a-purge-storm
