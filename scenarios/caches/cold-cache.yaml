lightcone: 2
title: Cold cache
concept: caches
summary: The cache is purged once. The database receives more than twenty times its normal load, and the system does not recover.
keywords: [cache avalanche, cold cache, thundering herd, metastable failure, cache restart]
services:
  cache: { program: cache, calls: database }
  database: { concurrency: 4, serviceTime: 10ms, maxInFlight: 1000 }
clients:
  people: { calls: cache, count: 10, rate: 300/s, keys: 2000, keyDistribution: zipf(0.8), mix: { read: 98, write: 2 }, policy: { timeout: 1s, retry: { maxAttempts: 2 } } }
network: { latency: 500us }
faults:
  - { at: 5s, load: people, to: 1000/s, ramp: 10s }
  - { at: 25s, admin: cache1, command: purge }
run: { until: 60s }
params:
  singleFlight: { path: services.cache.singleFlight, choices: [false, true], label: single flight }
metrics: [hit-ratio from 20s to 25s, goodput from 20s to 25s, hit-ratio from 50s, goodput from 50s, latency p99 from 50s, recovered]
predict:
  question: "The cache is about to be purged once. No component fails. How is the site doing half a minute later?"
  at: 24900ms
  choices: ["Most requests still fail", "It is slower, but every request succeeds", "It is back to normal, with a full cache"]
  answer: 1
  revealAt: 55s
  explanation: "The cache can refill only from the database, which its own misses keep overloaded."
claims:
  - { description: "Before the purge, the hit ratio is above 95%.", expect: "metric(hit-ratio, from=20s, to=25s) > 0.95" }
  - { description: "At the peak load, about 1,000 requests per second succeed.", expect: "metric(goodput, from=20s, to=25s) > 950/s and metric(goodput, from=20s, to=25s) < 1050/s" }
  - { description: "Half a minute after the purge, most requests still fail.", expect: "metric(goodput, from=50s) < 400/s" }
  - { description: "The site does not recover.", expect: "metric(recovered) == 0" }
  - { description: "After the purge, the cache sends nearly 60,000 reads to the database.", expect: "metric(cache-fetches, from=25s) > 55000 and metric(cache-fetches, from=25s) < 60000" }
  - { description: "Without a cache, the database is overloaded at the peak load, and no request succeeds.", with: { clients.people.calls: database }, expect: "metric(operations-ok, from=20s, to=25s) == 0" }
  - { description: "With single flight, the site recovers.", with: { singleFlight: true }, expect: "metric(recovered) == 1" }
  - { description: "The hit ratio returns to more than 95%.", with: { singleFlight: true }, expect: "metric(hit-ratio, from=50s) > 0.95" }
  - { description: "The cache sends about 2,600 reads after the purge.", with: { singleFlight: true }, expect: "metric(cache-fetches, from=25s) > 2500 and metric(cache-fetches, from=25s) < 2700" }
  - { description: "No request fails, and the latency is back to normal after about 14 s.", with: { singleFlight: true }, expect: "metric(operations-fail) == 0 and metric(recovery-time) > 13s and metric(recovery-time) < 15s" }
lesson: ./cold-cache.md
next: caches/synchronized-expiry
view:
  figure:
    kind: time-series
    title: Database load and goodput
    series: [offered-load of database as Database load, capacity of database, goodput]
