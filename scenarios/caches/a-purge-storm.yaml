lightcone: 1
title: Everything is purged, in three regions
concept: caches
summary: A wrong price is purged from all edges at once, and with it everything else. Between them and the shop stands one more cache.
also: [cdn, edge cache, origin shield, purge, content delivery network]
services:
  edge: { program: cache, replicas: 3, calls: shield, singleFlight: true }
  shield: { program: cache, calls: origin, singleFlight: true }
  origin: { slots: 8, work: 20ms }
clients:
  europe: { calls: edge, target: edge1, nodes: 4, rate: 200/s, keys: 1000, popularity: zipf(0.8), mix: { read: 100, write: 0 } }
  asia: { calls: edge, target: edge2, nodes: 4, rate: 200/s, keys: 1000, popularity: zipf(0.8), mix: { read: 100, write: 0 } }
  america: { calls: edge, target: edge3, nodes: 4, rate: 200/s, keys: 1000, popularity: zipf(0.8), mix: { read: 100, write: 0 } }
network:
  latency: 5ms
  links:
    - { between: [edge1, shield], latency: 40ms }
    - { between: [edge2, shield], latency: 80ms }
faults:
  - { at: 15s, ask: edge, to: purge }
  - { at: 22s, ask: [edge, shield1], to: purge }
run: { until: 30s }
metrics: [latency p50 from 12s to 15s, latency p99 from 15s to 17s, latency p99 from 22s to 24s, cache-fetches of edge from 15s to 17s, cache-fetches of shield from 15s to 22s, cache-fetches of shield from 22s to 24s]
claims:
  - { say: "People wait for 10 ms, the way to their own edge and back.", expect: "metric(latency p50, from=12s, to=15s) <= 10ms" }
  - { say: "The edges fetch everything anew.", expect: "metric(cache-fetches of edge, from=15s, to=17s) > 500" }
  - { say: "The shield answers nearly all of that.", expect: "metric(cache-fetches of shield, from=15s, to=22s) < 50" }
  - { say: "Without the shield's entries the shop is asked for hundreds of pages within two seconds.", expect: "metric(cache-fetches of shield, from=22s, to=24s) > 400" }
  - { say: "Then some people wait for more than 0.2 s.", expect: "metric(latency p99, from=22s, to=24s) > 200ms" }
lesson: ./a-purge-storm.md
next: caches/a-scan-empties-the-cache
