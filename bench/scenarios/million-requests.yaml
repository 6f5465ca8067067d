lightcone: 2
title: A million requests during an election
concept: overload
summary: A store of Raft, a Redis pair with its Sentinels, two services, and a million requests in 95 s.
services:
  store: { program: raft, nodes: 3 }
  cache: { program: redis, nodes: 2 }
  sentinel: { program: sentinel, nodes: 3, options: { monitor: cache, downAfter: 1s } }
  orders: { replicas: 3, concurrency: 16, serviceTime: exponential(2ms) }
  images: { replicas: 2, concurrency: 32, serviceTime: exponential(4ms) }
clients:
  people: { calls: orders, count: 50, rate: 6000/s, target: random }
  visitors: { calls: images, count: 50, rate: 4000/s, target: random }
  tills: { calls: store, count: 3, rate: 100/s }
  readers: { calls: cache, count: 3, discovery: sentinel, rate: 500/s }
network: { latency: "lognormal(1ms, 0.3)" }
faults:
  - { at: 20s, crash: store.leader, for: 5s }
  - { at: 50s, crash: cache.leader }
run: { until: 95s, record: metrics, limits: { events: 100000000, memory: 2GB } }
checks: [raft/*]
metrics: [latency p99 of people, latency p99 of visitors, latency p99 of tills, operations-ok, time-to-leader, messages]
