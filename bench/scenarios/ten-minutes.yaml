lightcone: 2
title: Ten minutes at 1,000 requests per second
concept: overload
services:
  gateway: { program: load-balancer, calls: orders, algorithm: least-connections }
  orders: { replicas: 10, concurrency: 16, serviceTime: exponential(50ms), calls: store }
  store: { concurrency: 100, serviceTime: exponential(5ms) }
clients:
  people: { calls: gateway, count: 50, rate: 1000/s, mix: { read: 100 }, policy: { preset: failover, timeout: 2s } }
network: { latency: 500us }
run: { until: 600s }
metrics: [operations-ok, latency mean]
