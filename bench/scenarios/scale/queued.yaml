# Retries keep the load above capacity, so the unbounded queue grows until the end.
lightcone: 2
title: A million queued requests
services:
  api: { concurrency: 600, serviceTime: exponential(50ms) }
clients:
  users: { calls: api, count: 50, rate: 10000/s, mix: { read: 80, write: 20 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 2s, pause: api, for: 2s }
run: { until: 60s, record: metrics }
metrics: [recovered, operations-ok]
