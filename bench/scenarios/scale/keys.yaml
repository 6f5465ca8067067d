# Nothing stores the keys, so their number should affect neither time nor memory.
lightcone: 2
title: A million keys at a stateless service
services:
  api: { concurrency: 200, serviceTime: exponential(5ms) }
clients:
  users: { calls: api, count: 50, rate: 10000/s, keys: 1000000, mix: { read: 100 }, policy: { preset: failover, timeout: 2s } }
network: { latency: 500us }
run: { until: 200s, record: metrics }
metrics: [operations-ok, latency mean]
