lightcone: 2
title: "HARP: a cache stampede after every cleanup"
concept: outages
summary: A cleanup job empties the cache of an API proxy. The proxy does not coalesce misses, so nearly every concurrent client causes its own fetch from the origin.
keywords: [HARP, cache stampede, request coalescing, single flight, thundering herd, proxy]
# The cleanup runs every 3 s instead of every 600 s.
services:
  proxy: { program: cache, calls: origin, warm: true }
  origin: { concurrency: 100, serviceTime: 200ms }
clients:
  users: { calls: proxy, count: 50, thinkTime: exponential(70ms), keys: 1, mix: { read: 100 } }
faults:
  # The trigger.
  - { at: 3s, every: 3s, until: 7s, admin: proxy, command: purge, label: Cache emptied }
run: { until: 11s }
metrics: [requests of origin from 3s to 6s, requests of origin, cache-duplicate-fetches, hit-ratio]
pair:
  sides:
    - { name: As it happened, description: Each miss fetches from the origin }
    - { name: With the fix, description: Concurrent misses share one fetch, with: &fix { services.proxy.singleFlight: true } }
  outcomes:
    - { label: Fetches from 3 s to 6 s, metric: requests of origin from 3s to 6s }
    - { label: Fetches in total, metric: requests of origin }
claims:
  - { description: "The warm cache serves every request.", expect: "metric(requests of origin to 3s) == 0 and metric(hit-ratio to 3s) == 1" }
  - { description: "After each cleanup, more than 40 of the 50 clients cause a fetch.", expect: "metric(requests of origin from 3s to 3300ms) > 40 and metric(requests of origin from 6s to 6300ms) > 40" }
  - { description: "All but one fetch per cleanup are duplicates.", expect: "metric(cache-duplicate-fetches) == metric(requests of origin) - 2" }
  - { description: "The fetches stop once the first response has filled the cache.", expect: "metric(requests of origin from 3300ms to 6s) == 0" }
  - { description: "With coalescing, each cleanup causes one fetch.", with: *fix, expect: "metric(requests of origin from 3s to 6s) == 1 and metric(requests of origin) == 2 and metric(cache-duplicate-fetches) == 0 and metric(availability) == 1" }
view:
  figure: { kind: time-series, title: Requests in progress at the origin, series: [active of origin], interval: 100ms }
