lightcone: 2
title: One value ends, and fifty requests fetch it
concept: caches
summary: A page takes half a second to make, and a hundred people ask for it every second. When its time is over, all of them have it made.
keywords: [cache stampede, dogpile, single flight, request coalescing, thundering herd]
services:
  cache: { program: cache, calls: pages, ttl: 10s, policy: { timeout: 2s } }
  pages: { concurrency: 100, serviceTime: constant(500ms) }
clients:
  people: { calls: cache, count: 10, rate: 100/s, keys: 1, mix: { read: 100, write: 0 } }
network: { latency: 500us }
run: { until: 60s }
params:
  singleFlight: { path: services.cache.singleFlight, choices: [false, true], label: single flight }
  stale: { path: services.cache.staleWhileRevalidate, choices: [0s, 5s], label: stale while revalidating }
metrics: [cache-fetches, latency max from 5s]
claims:
  - { description: "In a minute the page is made more than 250 times.", expect: "metric(cache-fetches) > 250" }
  - { description: "With single flight it is made six times.", with: { singleFlight: true }, expect: "metric(cache-fetches) == 6" }
  - { description: "Some people still wait for half a second.", with: { singleFlight: true }, expect: "metric(latency max, from=5s) > 500ms" }
  - { description: "With stale-while-revalidate, no request waits once the cache is filled.", with: { stale: 5s }, expect: "metric(latency max, from=5s) < 5ms" }
  - { description: "If only two pages can be made at once, no request succeeds after 30 s.", with: { services.pages.concurrency: 2 }, expect: "metric(operations-ok, from=30s) == 0" }
lesson: ./stampede.md
next: caches/cold-cache
