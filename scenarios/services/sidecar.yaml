lightcone: 2
title: A sidecar retries for its service
concept: services
summary: A proxy beside each service hides errors without a code change. It adds latency to every call, and its retries multiply with those of the service.
keywords: [sidecar, service mesh, Envoy, Istio, proxy, ambassador, retries]
services:
  shop: { concurrency: 50, serviceTime: 2ms, calls: outbound, policy: { timeout: 1s } }
  outbound:
    program: load-balancer
    serviceTime: 1ms
    calls: inbound
    policy: { timeout: 200ms, retry: { maxAttempts: 3, initialBackoff: 10ms, retryOn: [error] } }
  inbound: { program: load-balancer, serviceTime: 1ms, calls: stock }
  stock: { concurrency: 50, serviceTime: 5ms }
clients:
  people: { calls: shop, rate: 100/s, mix: { read: 100 }, policy: { timeout: 2s } }
network: { latency: 100us }
faults:
  - { at: 4s, reconfigure: stock, to: { errorRate: 30% } }
  - { at: 12s, reconfigure: stock, to: { errorRate: 0% } }
run: { until: 15s }
metrics: [availability from 4s to 12s, latency p50 to 4s, requests of stock from 4s to 12s, operations from 4s to 12s]
predict:
  question: "The stock service is about to fail 30% of its calls. The shop has no retry code. How many of its requests succeed?"
  at: 3900ms
  choices: ["About 70%", "About 97%", "All of them"]
  answer: 2
  revealAt: 12s
  explanation: "The sidecar makes three attempts, and all three fail for 2.7% of the calls."
claims:
  - { description: "With the sidecars, about 97% of requests succeed during the errors, and a healthy request takes 9.8 ms.", expect: "metric(availability from 4s to 12s) > 95.5% and metric(availability from 4s to 12s) < 98.5% and metric(latency p50 to 4s) > 9.7ms and metric(latency p50 to 4s) < 9.9ms" }
  - { description: "Without the sidecars, about 70% succeed, and a healthy request takes 7.4 ms.", with: { services.shop.calls: stock }, expect: "metric(availability from 4s to 12s) > 66% and metric(availability from 4s to 12s) < 74% and metric(latency p50 to 4s) > 7.3ms and metric(latency p50 to 4s) < 7.5ms" }
  - description: If the shop also makes three attempts, a total outage causes nine calls per request.
    with: { faults.0.to.errorRate: 100%, services.shop.policy: { timeout: 1s, retry: { maxAttempts: 3, initialBackoff: 10ms, retryOn: [error] } } }
    expect: metric(requests of stock from 5s to 11s) > 8.7 * metric(operations from 5s to 11s) and metric(requests of stock from 5s to 11s) < 9.3 * metric(operations from 5s to 11s)
lesson: ./sidecar.md
next: services/cold-starts
view:
  result: "{availability from 4s to 12s} succeed during the errors"
  figure:
    kind: time-series
    title: Requests that succeed
    series: [availability]
    interval: 1s
    variants:
      - { name: Direct calls, with: { services.shop.calls: stock } }
      - { name: With sidecars }
