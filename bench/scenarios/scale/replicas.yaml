# The benchmark varies the algorithm, and compares each with 10 replicas. Neither size is ever saturated.
lightcone: 2
title: A load balancer in front of 10,000 replicas
services:
  gateway: { program: load-balancer, calls: api }
  api: { replicas: 10000, concurrency: 200, serviceTime: exponential(50ms) }
clients:
  users: { calls: gateway, count: 50, rate: 10000/s, keys: 1000, mix: { read: 100 }, policy: { preset: failover, timeout: 2s } }
network: { latency: 500us }
run: { until: 30s, record: metrics }
metrics: [operations-ok, latency mean]
