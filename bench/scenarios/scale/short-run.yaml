# A run is so short that the cost of preparing each cell of a sweep shows.
lightcone: 2
title: A hundred requests to one server
services:
  api: { concurrency: 4, serviceTime: 10ms }
clients:
  users: { calls: api, count: 2, rate: 100/s, mix: { read: 100 }, policy: { preset: failover, timeout: 1s } }
network: { latency: 500us }
run: { until: 1s, record: metrics }
metrics: [latency mean]
