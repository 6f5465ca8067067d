lightcone: 2
title: An M/M/1 queue
concept: overload
summary: A queue with exact analytical results. Override its settings to model other services and clients.
keywords: [queueing theory, M/M/1, Little's law]
services:
  s: { serviceTime: exponential(1s) }
clients:
  people: { calls: s, rate: 0.8/s, mix: { read: 100 }, policy: {} }
network: { latency: 0 }
run: { until: 20000s, record: metrics, limits: { events: 1000000000, memory: 2GB } }
checks: [service/littles-law]
metrics: [latency mean from 1000s]
claims:
  - { description: "Utilization is about 80%.", expect: "metric(utilization) > 0.76 and metric(utilization) < 0.84" }
