# Only one node's utilization is requested, so the 1,900 replicas should not be sampled.
lightcone: 2
title: One metric next to a mostly idle fleet
services:
  api: { replicas: 1900, concurrency: 16, serviceTime: exponential(50ms), calls: db }
  db: { concurrency: 4, serviceTime: exponential(5ms) }
clients:
  users: { calls: api, count: 5, rate: 10/s, target: random, mix: { read: 100 }, policy: { preset: failover, timeout: 2s } }
network: { latency: 500us }
run: { until: 600s, record: metrics }
metrics: [utilization of db]
