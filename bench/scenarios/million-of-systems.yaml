lightcone: 2
title: A million events of three systems
concept: replication
summary: A store of Raft, a Redis pair with its Sentinels, and the clients of both, for about 1,000,000 events.
services:
  store: { program: raft, nodes: 3, options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms } }
  cache: { program: redis, nodes: 2 }
  sentinel: { program: sentinel, nodes: 3, options: { monitor: cache, downAfter: 1s } }
clients:
  people: { calls: store, count: 4, rate: 150/s, keys: 10 }
  readers: { calls: cache, count: 4, rate: 300/s, keys: 1000 }
network: { latency: "lognormal(2ms, 0.4)" }
faults:
  - { at: 60s, crash: store.leader, for: 3s, every: 60s }
  - { at: 90s, pause: cache.leader, for: 3s }
run: { until: 420s }
seed: 1
checks: [raft/*]
