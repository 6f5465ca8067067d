# service-graph.yaml in the scenario format of version 0.6.0.
lightcone: 1
title: A thousand requests per second through a balancer and ten replicas to a store
concept: overload
services:
  gateway: { program: balancer, calls: orders, rule: least-connections }
  orders: { replicas: 10, slots: 16, work: exponential(50ms), calls: store }
  store: { slots: 100, work: exponential(5ms) }
clients:
  people: { calls: gateway, nodes: 50, rate: 1000/s, mix: { read: 100 }, timeout: 2s }
network: { latency: 500us }
run: { until: 600s, record: metrics }
metrics: [operations ok, latency mean]
