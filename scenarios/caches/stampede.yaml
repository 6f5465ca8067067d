lightcone: 2
title: Cache stampede
concept: caches
summary: A page takes 500 ms to render and is requested 100 times per second. When its cache entry expires, fifty requests miss and recompute it.
keywords: [dogpile, cache stampede, single flight, request coalescing, thundering herd]
services:
  cache: { program: cache, calls: pages, ttl: 10s, policy: { timeout: 2s } }
  pages: { concurrency: 100, serviceTime: constant(500ms) }
clients:
  people: { calls: cache, count: 10, rate: 100/s, keys: 1, mix: { read: 100, write: 0 } }
network: { latency: 500us }
run: { until: 60s }
params:
  singleFlight: { path: services.cache.singleFlight, choices: [false, true], label: single flight }
  staleWhileRevalidate: { path: services.cache.staleWhileRevalidate, choices: [0s, 5s], label: stale-while-revalidate }
metrics: [cache-fetches, latency max from 5s]
predict:
  question: "The TTL is ten seconds. How many times per minute does the backend render the page?"
  choices: ["About 6 times", "About 300 times", "About 6,000 times"]
  answer: 2
  revealAt: 12s
  explanation: "Each expiration causes about 50 misses, because a new copy takes 500 ms to render."
claims:
  - { description: "The page is rendered more than 250 times in one minute.", expect: "metric(cache-fetches) > 250" }
  - { description: "With single flight, the page is rendered six times.", with: { singleFlight: true }, expect: "metric(cache-fetches) == 6" }
  - { description: "Some requests still wait for 500 ms.", with: { singleFlight: true }, expect: "metric(latency max, from=5s) > 500ms" }
  - { description: "With stale-while-revalidate, no request waits once the cache is filled. Only the first fill, with no copy to serve, still causes a stampede.", with: { staleWhileRevalidate: 5s }, expect: "metric(latency max, from=5s) < 5ms" }
  - { description: "If only two pages can be rendered concurrently, no request succeeds after 30 s.", with: { services.pages.concurrency: 2 }, expect: "metric(operations-ok, from=30s) == 0" }
lesson: ./stampede.md
next: caches/cold-cache
view:
  result: "{cache-fetches} fetches in a minute"
  figure: { kind: time-series, series: [cache-fetches of cache], interval: 500ms }
