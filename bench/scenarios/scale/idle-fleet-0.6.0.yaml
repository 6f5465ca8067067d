# idle-fleet.yaml in the scenario format of version 0.6.0.
lightcone: 1
title: One metric next to a mostly idle fleet
services:
  api: { replicas: 1900, slots: 16, work: exponential(50ms), calls: db }
  db: { slots: 4, work: exponential(5ms) }
clients:
  users: { calls: api, nodes: 5, rate: 10/s, target: random, mix: { read: 100 }, timeout: 2s }
network: { latency: 500us }
run: { until: 600s, record: metrics }
metrics: [utilization of db]
