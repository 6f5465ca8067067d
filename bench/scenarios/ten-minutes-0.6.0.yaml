# ten-minutes.yaml in the scenario format of version 0.6.0, which needs more than its default memory limit to finish.
lightcone: 1
title: Ten minutes at 1,000 requests per second
concept: overload
services:
  gateway: { program: balancer, calls: orders, rule: least-connections }
  orders: { replicas: 10, slots: 16, work: exponential(50ms), calls: store }
  store: { slots: 100, work: exponential(5ms) }
clients:
  people: { calls: gateway, nodes: 50, rate: 1000/s, mix: { read: 100 }, timeout: 2s }
network: { latency: 500us }
run: { until: 600s, budget: { memory: 4GB } }
metrics: [operations ok, latency mean]
