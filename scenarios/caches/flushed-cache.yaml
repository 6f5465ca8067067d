lightcone: 1
title: A flushed cache, and a dead database
concept: caches
summary: The cache is flushed once. The database gets more than twenty times its usual load, and neither of them recovers.
also: [cold cache, cache avalanche, thundering herd, metastable failure, cache restart]
services:
  cache: { program: cache, calls: database }
  database: { slots: 4, work: 10ms, room: 1000 }
clients:
  people: { calls: cache, nodes: 10, rate: 300/s, keys: 2000, popularity: zipf(0.8), mix: { read: 98, write: 2 }, policy: { timeout: 1s, retry: { attempts: 2 } } }
network: { latency: 500us }
faults:
  - { at: 5s, load: people, to: 1000/s, over: 10s }
  - { at: 25s, ask: cache1, to: purge }
run: { until: 60s }
params:
  singleFlight: { path: services.cache.singleFlight, choices: [false, true], label: single flight }
metrics: [hit-ratio from 20s to 25s, goodput from 20s to 25s, hit-ratio from 50s, goodput from 50s, latency p99 from 50s, recovered]
claims:
  - { say: "The cache answers 95% of all requests.", expect: "metric(hit-ratio, from=20s, to=25s) > 0.95" }
  - { say: "Half a minute after the purge, most requests still fail.", expect: "metric(goodput, from=50s) < 400/s" }
  - { say: "The site does not come back.", expect: "metric(recovered) == 0" }
  - { say: "After the purge, the cache sends nearly 60,000 reads to the database.", expect: "metric(cache-fetches, from=25s) > 55000 and metric(cache-fetches, from=25s) < 60000" }
  - { say: "With single flight, the site recovers.", with: { singleFlight: true }, expect: "metric(recovered) == 1" }
  - { say: "Then the cache is as good as before.", with: { singleFlight: true }, expect: "metric(hit-ratio, from=50s) > 0.95" }
  - { say: "It sends about 2,600 reads after the purge.", with: { singleFlight: true }, expect: "metric(cache-fetches, from=25s) > 2500 and metric(cache-fetches, from=25s) < 2700" }
  - { say: "No request fails, and the latency is back to normal after about 14 s.", with: { singleFlight: true }, expect: "metric(operations-fail) == 0 and metric(recovery-time) > 13s and metric(recovery-time) < 15s" }
lesson: ./flushed-cache.md
next: caches/everything-ends-at-once
