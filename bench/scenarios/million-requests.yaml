lightcone: 1
title: A million requests beside an election
concept: overload
summary: A store of Raft, a Redis pair with its Sentinels, two services, and a million requests in 95 s.
services:
  store: { program: raft, nodes: 3 }
  cache: { program: redis, nodes: 2 }
  sentinel: { program: sentinel, nodes: 3, options: { watches: cache, downAfter: 1s } }
  orders: { replicas: 3, slots: 16, work: exponential(2ms) }
  images: { replicas: 2, slots: 32, work: exponential(4ms) }
clients:
  people: { calls: orders, nodes: 50, rate: 6000/s, target: random }
  visitors: { calls: images, nodes: 50, rate: 4000/s, target: random }
  tills: { calls: store, nodes: 3, rate: 100/s }
  readers: { calls: cache, nodes: 3, directory: sentinel, rate: 500/s }
network: { latency: "lognormal(1ms, 0.3)" }
faults:
  - { at: 20s, crash: store.leader, for: 5s }
  - { at: 50s, crash: cache.leader }
run: { until: 95s, record: metrics, budget: { events: 100000000, memory: 2GB } }
checks: [raft/*]
metrics: [latency p99 of people, latency p99 of visitors, latency p99 of tills, operations-ok, time-to-leader, messages]
