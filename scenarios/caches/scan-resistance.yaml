lightcone: 2
title: Scan resistance
concept: caches
summary: A nightly report scans 1,000 keys per second that are never read again. The effect on other clients depends on the eviction policy.
keywords: [cache pollution, scan resistance, lru, sieve, eviction policy, s3-fifo]
services:
  cache: { program: cache, calls: database, capacity: 200 }
  database: { concurrency: 50, serviceTime: constant(20ms) }
clients:
  people: { calls: cache, count: 5, rate: 300/s, keys: 1000, keyDistribution: zipf(1), mix: { read: 100, write: 0 } }
  report: { calls: cache, count: 1, rate: 1000/s, from: 10s, until: 20s, keys: 100000, mix: { read: 100, write: 0 } }
network: { latency: 500us }
run: { until: 30s }
params:
  eviction: { path: services.cache.eviction, choices: [lru, sieve, s3-fifo, fifo], label: eviction policy }
metrics: [latency mean of people from 5s to 10s, latency mean of people from 11s to 20s, latency mean of people from 22s]
predict:
  question: "The scan is about to start. The database has ample capacity. What happens to the other clients' mean latency of 8 ms?"
  at: 9900ms
  choices: ["It rises by more than half", "It stays the same, because their keys are popular", "It falls, because more keys are cached"]
  answer: 1
  revealAt: 15s
  explanation: "Scanned keys displace popular ones, so more reads go to the 20 ms database."
claims:
  - { description: "The report raises the mean latency above 12 ms.", expect: "metric(latency mean of people, from=11s, to=20s) > 12ms" }
  - { description: "Before the report, the mean latency is below 9 ms.", expect: "metric(latency mean of people, from=5s, to=10s) < 9ms" }
  - { description: "With SIEVE, the mean latency stays below 7.5 ms during the report.", with: { eviction: sieve }, expect: "metric(latency mean of people, from=11s, to=20s) < 7.5ms" }
  - { description: "With S3-FIFO, the mean latency stays below 7.5 ms during the report.", with: { eviction: s3-fifo }, expect: "metric(latency mean of people, from=11s, to=20s) < 7.5ms" }
  - { description: "With FIFO, the mean latency exceeds 14 ms, which is worse than with LRU.", with: { eviction: fifo }, expect: "metric(latency mean of people, from=11s, to=20s) > 14ms" }
lesson: ./scan-resistance.md
next: caches/hot-key
view:
  result: "Latency {latency mean of people from 5s to 10s}, then {latency mean of people from 11s to 20s} during the scan"
  figure:
    kind: time-series
    title: Mean latency of the other clients
    series: [latency-mean of people]
    variants:
      - { name: LRU }
      - { name: Scan-resistant (SIEVE), with: { eviction: sieve } }
