lightcone: 2
title: An M/M/1 queue
services:
  server: { concurrency: 1, serviceTime: exponential(10ms) }
clients:
  users: { calls: server, rate: 50/s, mix: { read: 100 }, policy: {} }
network: { latency: 0 }
run: { until: 200s, record: metrics }
params:
  rate: { path: clients.users.rate, range: [10/s, 95/s] }
metrics: [latency mean, latency p99, utilization]
