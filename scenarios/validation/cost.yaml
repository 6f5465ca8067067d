lightcone: 2
title: The monthly cost of two services in three zones
concept: overload
summary: Six replicas and 1,000 calls of 10 kB per second, of which two thirds cross zones. The cost has a closed form.
keywords: [cost model, prices, cross-zone traffic]
prices: { replicaHour: 0.10, crossZoneGB: 0.02 }
services:
  web:
    replicas: 3
    zones: [a, b, c]
    concurrency: 16
    serviceTime: 1ms
    calls: [catalog.lookup]
    policy: { timeout: 1s }
  catalog:
    replicas: 3
    zones: [a, b, c]
    concurrency: 16
    endpoints:
      lookup: { serviceTime: 2ms, requestSize: 1kB, responseSize: 9kB }
clients:
  users: { calls: web, rate: 1000/s, mix: { read: 100 }, policy: { timeout: 2s } }
run: { until: 20s, record: metrics }
metrics: [cost, replica-cost, traffic-cost, cost-per-million-requests]
claims:
  - description: "Six replicas at 0.10 per hour cost 438.00 in 730 hours."
    expect: "metric(replica-cost) > 437.99 and metric(replica-cost) < 438.01"
  - description: "Two thirds of 26,280 GB cross zones, which costs about 350.40."
    expect: "metric(traffic-cost) > 340 and metric(traffic-cost) < 361"
  - description: "A million requests cost about 0.30."
    expect: "metric(cost-per-million-requests) > 0.29 and metric(cost-per-million-requests) < 0.31"
