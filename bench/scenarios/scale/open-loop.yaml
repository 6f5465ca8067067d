# The load of closed-loop.yaml as a rate.
lightcone: 2
title: An open loop of 10,000 requests per second
services:
  api: { replicas: 10, concurrency: 100, serviceTime: exponential(50ms) }
clients:
  users: { calls: api, count: 50, rate: 10000/s, target: random, mix: { read: 100 }, policy: { preset: failover, timeout: 2s } }
network: { latency: 500us }
run: { until: 30s, record: metrics }
metrics: [operations-ok, latency mean]
