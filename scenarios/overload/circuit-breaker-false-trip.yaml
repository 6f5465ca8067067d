lightcone: 2
title: Circuit breaker false trip
concept: overload
summary: A burst of requests fills the client's own bulkhead. Its circuit breaker counts the rejections as failures and cuts off a healthy service.
keywords: [bulkhead, circuit breaker, opossum, false positive]
services:
  shop: { concurrency: 50, serviceTime: 100ms }
clients:
  page:
    calls: shop
    count: [web]
    rate: [[0s, 5/s], [10s, 5/s], [10s, 1000/s], [10200ms, 1000/s], [10200ms, 5/s]]
    mix: { read: 100 }
    policy: { preset: opossum, bulkhead: 10 }
network: { latency: 500us }
run: { until: 50s }
params:
  bulkhead: { path: clients.page.policy.bulkhead, choices: [10, "{ maxConcurrent: 10, queueSize: 500 }"], label: bulkhead }
metrics: [operations-ok, operations-fail, operations-fail from 11s to 40s]
predict:
  question: "The burst is about to hit the bulkhead. The shop stays fast. What happens to the normal calls after the burst?"
  at: 9900ms
  choices: ["They succeed immediately", "They fail for 30 s", "They are slow until the burst has been served"]
  answer: 2
  revealAt: 20s
  explanation: "The breaker counts the bulkhead's rejections as failures, so it opens."
claims:
  - { description: "For 30 s after the burst, no request reaches the shop, although it is idle.", expect: "metric(operations-ok, from=11s, to=40s) == 0 and metric(operations, from=11s, to=40s) > 0" }
  - { description: "If the bulkhead queues the burst instead of rejecting it, no request fails.", with: { bulkhead: { maxConcurrent: 10, queueSize: 500 } }, expect: "metric(operations-fail) == 0" }
  - { description: "With cockatiel's circuit breaker, the outage lasts 10 s instead of 30 s.", with: { clients.page.policy: { preset: cockatiel-sampling, bulkhead: 10 } }, expect: "metric(operations-ok, from=21s, to=40s) > 60" }
  - { description: "A minimum of 200 calls is too low: the breaker also counts the calls before the burst.", with: { clients.page.policy.circuitBreaker.minCalls: 200 }, expect: "metric(operations-ok, from=11s, to=39s) == 0" }
  - { description: "With a minimum of 250 calls, the breaker stays closed. The bulkhead still rejects most of the burst.", with: { clients.page.policy.circuitBreaker.minCalls: 250 }, expect: "metric(operations-fail, from=11s) == 0" }
lesson: ./circuit-breaker-false-trip.md
next: overload/circuit-breaker-with-retries
view:
  selected: web
  from: 8s
  figure:
    kind: time-series
    title: Requests so far
    series: [goodput as Succeeded, rejected as Rejected by the client]
    cumulative: true
