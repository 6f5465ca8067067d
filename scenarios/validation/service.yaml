lightcone: 2
title: One service and its customers
concept: overload
summary: A queue whose numbers are known exactly. Other services and customers take their place by settings.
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
  - { description: "Four of five seconds are busy.", expect: "metric(utilization) > 0.76 and metric(utilization) < 0.84" }
