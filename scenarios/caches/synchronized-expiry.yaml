lightcone: 2
title: Everything ends at once
concept: caches
summary: The cache was filled within a few seconds, so all of its entries expire within a few seconds.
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
  jitter: { path: services.cache.ttlJitter, choices: [0%, 50%], label: jitter }
metrics: [latency p99 of checkout from 10s to 20s, latency p99 of checkout from 20s to 25s, latency p99 of checkout from 40s to 45s]
claims:
  - { description: "Usually a checkout takes less than 30 ms.", expect: "metric(latency p99 of checkout, from=10s, to=20s) < 30ms" }
  - { description: "When the entries end, one in a hundred takes more than 200 ms.", expect: "metric(latency p99 of checkout, from=20s, to=25s) > 200ms" }
  - { description: "In the next wave, one in a hundred still takes more than 60 ms.", expect: "metric(latency p99 of checkout, from=40s, to=45s) > 60ms" }
  - { description: "With jitter there is no wave.", with: { jitter: 50% }, expect: "metric(latency p99 of checkout, from=20s, to=25s) < 40ms" }
lesson: ./synchronized-expiry.md
next: caches/purge-storm
