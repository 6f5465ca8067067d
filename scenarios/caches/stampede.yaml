lightcone: 1
title: One value ends, and fifty requests fetch it
concept: caches
summary: A page takes half a second to make, and a hundred people ask for it every second. When its time is over, all of them have it made.
also: [cache stampede, dogpile, single flight, request coalescing, thundering herd]
services:
  cache: { program: cache, calls: pages, ttl: 10s, policy: { timeout: 2s } }
  pages: { slots: 100, work: constant(500ms) }
clients:
  people: { calls: cache, nodes: 10, rate: 100/s, keys: 1, mix: { read: 100, write: 0 } }
network: { latency: 500us }
run: { until: 60s }
params:
  singleFlight: { path: services.cache.singleFlight, choices: [false, true], label: single flight }
  stale: { path: services.cache.stale, choices: [0s, 5s], label: stale while revalidating }
metrics: [cache-fetches, latency max from 5s]
claims:
  - { say: "In a minute the page is made more than 250 times.", expect: "metric(cache-fetches) > 250" }
  - { say: "With single flight it is made six times.", with: { singleFlight: true }, expect: "metric(cache-fetches) == 6" }
  - { say: "Some people still wait for half a second.", with: { singleFlight: true }, expect: "metric(latency max, from=5s) > 500ms" }
  - { say: "With stale-while-revalidate, no request waits once the cache is filled.", with: { stale: 5s }, expect: "metric(latency max, from=5s) < 5ms" }
  - { say: "If only two pages can be made at once, no request succeeds after 30 s.", with: { services.pages.slots: 2 }, expect: "metric(operations-ok, from=30s) == 0" }
lesson: ./stampede.md
next: caches/flushed-cache
