lightcone: 2
title: Hot key
concept: caches
summary: Keys are sharded evenly over four caches. One key receives two fifths of all requests and overloads its cache.
keywords: [hot spot, hot key, consistent hashing, celebrity problem, sharded cache]
services:
  gateway: { program: load-balancer, calls: cache, algorithm: consistent-hash }
  cache: { program: cache, replicas: 4, cpuPerEvent: 900us, calls: database }
  database: { concurrency: 100, serviceTime: 5ms }
clients:
  people: { calls: gateway, count: 10, rate: 2500/s, keys: 1000, keyDistribution: zipf(1.5), mix: { read: 100, write: 0 } }
network: { latency: 500us }
run: { until: 10s }
params:
  algorithm: { path: services.gateway.algorithm, choices: [consistent-hash, random], label: load-balancing algorithm }
metrics: [cache-hits of cache1, cache-hits of cache2, cache-hits of cache3, cache-hits of cache4, cache-fetches, latency p50 from 5s, latency p99 from 5s, goodput from 5s]
predict:
  question: "The load is just over half of the combined capacity of the four caches. How many of them are overloaded?"
  choices: ["None", "One", "All four"]
  answer: 2
  revealAt: 5s
  explanation: "Hashing spreads the keys, not the requests. One cache gets the most popular key."
claims:
  - { description: "The first cache receives more than two fifths of all requests.", expect: "metric(cache-hits of cache1, from=5s) > 5000" }
  - { description: "The p99 latency is above 0.3 s.", expect: "metric(latency p99, from=5s) > 300ms" }
  - { description: "With random routing, the p99 latency is below 20 ms.", with: { algorithm: random }, expect: "metric(latency p99, from=5s) < 20ms" }
  - { description: "Because each cache fetches its own copies, cold misses double the requests to the database.", with: { algorithm: random }, expect: "metric(cache-fetches) > 1200 and metric(cache-evictions) == 0" }
  - { description: "With consistent hashing, the database gets fewer than 700 requests.", expect: "metric(cache-fetches) < 700" }
  - { description: "With a fifth cache, the first one still serves more than 1,050 requests per second, and the p99 latency is above 0.2 s.", with: { services.cache.replicas: 5 }, expect: "metric(cache-hits of cache1, from=5s) > 5250 and metric(latency p99, from=5s) > 200ms" }
lesson: ./hot-key.md
next: caches/stale-set
view:
  result: "p99 latency {latency p99 from 5s}"
  selected: gateway1
  figure:
    kind: time-series
    title: Requests per cache
    series: [throughput of cache by node, capacity of cache1 as Capacity]
