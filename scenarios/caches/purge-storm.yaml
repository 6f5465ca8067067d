lightcone: 2
title: Purge storm
concept: caches
summary: To remove one wrong price, an operator purges all edge caches. An origin shield absorbs the misses until it is purged too.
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
metrics: [latency p50 from 12s to 15s, latency p99 from 15s to 17s, latency p99 from 22s to 24s, cache-fetches of edge from 15s to 17s, cache-fetches of shield from 15s to 22s, cache-fetches of shield from 22s to 24s, requests of origin from 15s to 17s, requests of origin from 22s to 24s]
predict:
  question: "After the purge, the edges will refetch more than 500 pages within two seconds. How many of these fetches reach the origin?"
  at: 14900ms
  choices: ["Nearly all of them", "Fewer than 50", "About a third, one for each page"]
  answer: 2
  revealAt: 21s
  explanation: "The shield was not purged, and it still holds almost every page."
claims:
  - { description: "The median latency is 10 ms, one round trip to the nearest edge.", expect: "metric(latency p50, from=12s, to=15s) <= 10ms" }
  - { description: "After the first purge, the edges refetch more than 500 pages within two seconds.", expect: "metric(cache-fetches of edge, from=15s, to=17s) > 500" }
  - { description: "The shield serves nearly all of those fetches.", expect: "metric(cache-fetches of shield, from=15s, to=22s) < 50" }
  - { description: "After the shield is also purged, the origin receives hundreds of requests within two seconds.", expect: "metric(cache-fetches of shield, from=22s, to=24s) > 400" }
  - { description: "The p99 latency then exceeds 0.2 s.", expect: "metric(latency p99, from=22s, to=24s) > 200ms" }
  - { description: "Without the shield, the first purge sends the origin more than 500 requests within two seconds.", with: { services.edge.calls: origin }, expect: "metric(requests of origin, from=15s, to=17s) > 500" }
lesson: ./purge-storm.md
next: caches/scan-resistance
view:
  result: "Origin requests per purge: {requests of origin from 15s to 17s}, then {requests of origin from 22s to 24s}"
  figure:
    kind: time-series
    title: Edge fetches and origin load
    series: [cache-fetches of edge as Edge fetches, offered-load of origin as Origin load]
    from: 10s
