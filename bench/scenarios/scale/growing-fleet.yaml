# The benchmark compares this with a static fleet of 1,000, and with a fleet that never uses its `maxReplicas`.
lightcone: 2
title: A fleet that grows from 10 to 1,000 replicas
services:
  gateway: { program: load-balancer, calls: api }
  api: { replicas: 1000, concurrency: 200, serviceTime: exponential(50ms) }
clients:
  users: { calls: gateway, count: 50, rate: 5000/s, mix: { read: 100 }, policy: { timeout: 2s } }
network: { latency: 500us }
run: { until: 120s, record: metrics }
metrics: [operations-ok, latency mean]
