# The fleet can serve 160,000 requests/s. Its recovery threshold is close to the load below.
lightcone: 2
title: A retry storm in a fleet of 500 replicas
services:
  api: { replicas: 500, concurrency: 16, serviceTime: exponential(50ms) }
clients:
  users: { calls: api, count: 50, rate: 100000/s, target: random, mix: { read: 100 }, policy: { timeout: 500ms, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 500ms, pause: api, for: 600ms }
run: { until: 15s, record: metrics, limits: { memory: 8GB } }
metrics: [recovered]
