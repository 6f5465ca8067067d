# The users send about 10,000 requests/s, like open-loop.yaml.
lightcone: 2
title: 100,000 closed-loop users
services:
  api: { replicas: 10, concurrency: 100, serviceTime: exponential(50ms) }
clients:
  users: { calls: api, count: 100000, thinkTime: exponential(10s), target: random, mix: { read: 100 }, policy: { preset: failover, timeout: 2s } }
network: { latency: 500us }
run: { until: 30s, record: metrics }
metrics: [operations-ok, latency mean]
