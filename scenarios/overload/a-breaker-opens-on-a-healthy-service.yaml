lightcone: 1
title: A breaker opens on a healthy service
concept: overload
summary: A burst of requests finds the caller's own limit full. Its circuit breaker counts that as failures, and shuts out a service that was never ill.
also: [circuit breaker, bulkhead, opossum, false positive]
services:
  shop: { slots: 50, work: 100ms }
clients:
  page:
    calls: shop
    nodes: [web]
    rate: [[0s, 5/s], [10s, 5/s], [10s, 1000/s], [10200ms, 1000/s], [10200ms, 5/s]]
    mix: { read: 100 }
    policy: { like: opossum, room: 10 }
network: { latency: 500us }
run: { until: 50s }
params:
  room: { path: clients.page.policy.room, choices: [10, "{ calls: 10, queue: 500 }"], label: requests at a time }
metrics: [operations-ok, operations-fail, operations-fail from 11s to 40s]
claims:
  - { say: "For half a minute after the burst nobody reaches the shop, though it has nothing to do.", expect: "metric(operations-ok, from=11s, to=40s) == 0 and metric(operations, from=11s, to=40s) > 0" }
  - { say: "If the burst waits instead of failing, nobody is refused.", with: { room: { calls: 10, queue: 500 } }, expect: "metric(operations-fail) == 0" }
  - { say: "Another library's breaker gives the shop up for ten seconds, not thirty.", with: { clients.page.policy: { like: cockatiel-sampling, room: 10 } }, expect: "metric(operations-ok, from=21s, to=40s) > 60" }
  - { say: "A minimum of 200 calls is too low: the window also holds the calls before the burst.", with: { clients.page.policy.breaker.atLeast: 200 }, expect: "metric(operations-ok, from=11s, to=39s) == 0" }
  - { say: "With a minimum of 250 calls, the breaker stays closed.", with: { clients.page.policy.breaker.atLeast: 250 }, expect: "metric(operations-fail, from=11s) == 0" }
lesson: ./a-breaker-opens-on-a-healthy-service.md
next: overload/a-breaker-that-retries-have-blinded
view: { selected: web, from: 8s }
