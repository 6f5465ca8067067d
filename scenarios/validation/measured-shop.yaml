lightcone: 2
title: A measured shop
concept: overload
summary: Four HTTP services with the parameters of a real system, whose latencies and recovery from a stall were measured.
keywords: [calibration, endpoints, metastable failure]
services:
  gateway:
    concurrency: 10000
    policies:
      catalog: { timeout: 1s, retry: { maxAttempts: 2, initialBackoff: 100ms, jitter: 100%..200% } }
      stock: { timeout: 800ms, retry: { maxAttempts: 3, initialBackoff: 100ms, jitter: 100%..200% } }
      payment: { timeout: 500ms, retry: { maxAttempts: 3, initialBackoff: 200ms, jitter: 100%..200% } }
    endpoints:
      product:
        - serviceTime: lognormal(10ms, 0.3)
        - parallel: [catalog.item, stock.level]
        - serviceTime: lognormal(20ms, 0.3)
      checkout: [{ serviceTime: "lognormal(15ms, 0.3)" }, catalog.item, stock.reserve, payment]
  catalog: { concurrency: 8, endpoints: { item: { serviceTime: "lognormal(60ms, 0.5)", readOnly: true } } }
  stock:
    concurrency: 4
    endpoints:
      level: { serviceTime: "lognormal(90ms, 0.4)", readOnly: true }
      reserve: { serviceTime: "lognormal(260ms, 0.4)", readOnly: false }
  payment: { concurrency: 10000, serviceTime: "lognormal(150ms, 0.6)", errorRate: 8% }
clients:
  users: { calls: gateway, rate: 14/s, mix: { product: 75, checkout: 25 }, policy: { timeout: 4s } }
network: { latency: 1ms }
run: { until: 120s }
params: { rate: { path: clients.users.rate, range: [4/s, 25/s] } }
metrics: [read-latency p50, read-latency p99, write-latency p50, write-latency p99]
claims:
  - { description: "At 14 requests per second, almost all requests succeed.", expect: "metric(availability) > 99%" }
