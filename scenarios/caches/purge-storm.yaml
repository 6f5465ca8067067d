lightcone: 2
title: Everything is purged, in three regions
concept: caches
summary: A wrong price is purged from all edges at once, and with it everything else. Between them and the shop stands one more cache.
keywords: [cdn, edge cache, origin shield, purge, content delivery network]
services:
  edge: { program: cache, replicas: 3, calls: shield, singleFlight: true }
  shield: { program: cache, calls: origin, singleFlight: true }
  origin: { concurrency: 8, serviceTime: 20ms }
clients:
  europe: { calls: edge, target: edge1, count: 4, rate: 200/s, keys: 1000, keyDistribution: zipf(0.8), mix: { read: 100, write: 0 } }
  asia: { calls: edge, target: edge2, count: 4, rate: 200/s, keys: 1000, keyDistribution: zipf(0.8), mix: { read: 100, write: 0 } }
  america: { calls: edge, target: edge3, count: 4, rate: 200/s, keys: 1000, keyDistribution: zipf(0.8), mix: { read: 100, write: 0 } }
network:
  latency: 5ms
  links:
    - { between: [edge1, shield], latency: 40ms }
    - { between: [edge2, shield], latency: 80ms }
faults:
  - { at: 15s, admin: edge, command: purge }
  - { at: 22s, admin: [edge, shield1], command: purge }
run: { until: 30s }
metrics: [latency p50 from 12s to 15s, latency p99 from 15s to 17s, latency p99 from 22s to 24s, cache-fetches of edge from 15s to 17s, cache-fetches of shield from 15s to 22s, cache-fetches of shield from 22s to 24s]
claims:
  - { description: "People wait for 10 ms, the way to their own edge and back.", expect: "metric(latency p50, from=12s, to=15s) <= 10ms" }
  - { description: "The edges fetch everything anew.", expect: "metric(cache-fetches of edge, from=15s, to=17s) > 500" }
  - { description: "The shield answers nearly all of that.", expect: "metric(cache-fetches of shield, from=15s, to=22s) < 50" }
  - { description: "Without the shield's entries the shop is asked for hundreds of pages within two seconds.", expect: "metric(cache-fetches of shield, from=22s, to=24s) > 400" }
  - { description: "Then some people wait for more than 0.2 s.", expect: "metric(latency p99, from=22s, to=24s) > 200ms" }
lesson: ./purge-storm.md
next: caches/scan-resistance
