lightcone: 2
title: Cache, read replicas or shards
concept: caches
summary: Three ways to scale a read-heavy database. Each gives up something different.
keywords: [read-heavy service, read replicas, sharding, caching, trade-off study]
prices: { replicaHour: { db: 0.50, default: 0.10 } }
services:
  db: { program: single-node, nodes: 1, cpuPerEvent: 2500us }
clients:
  users:
    calls: db
    count: 8
    rate: 200/s
    mix: { read: 95, write: 5 }
    keys: 500
    keyDistribution: zipf(0.8)
    policy: { timeout: 500ms }
network: { latency: "lognormal(500us, 0.3)" }
run: { until: 10s }
params:
  rate: { path: clients.users.rate, range: [100/s, 1000/s], label: load }
checks: []
metrics: [latency p99, cost]
claims:
  - { description: "One database is fast enough for today's load.", expect: "metric(latency p99) < 50ms" }
study:
  question: How should the database serve three times today's load?
  candidates:
    one database:
      description: No change.
    cache:
      description: A cache in front of the database. Writes invalidate their keys.
      services.cache: { program: cache, calls: db, policy: { timeout: 500ms } }
      clients.users.calls: cache
    read replicas:
      description: A primary and two asynchronous replicas. Reads go to any of the three, so they can be stale, that is, miss a completed write.
      services.db: { program: primary-backup, nodes: 3, cpuPerEvent: 2500us, options: { mode: async, reads: any, heartbeatInterval: 200ms, failoverTimeout: 5s } }
      clients.users.readTarget: random
      clients.users.target: db1
    shards:
      description: Three databases, each with a third of the keys.
      services.db.shards: { count: 3 }
  scenarios:
    growth:
      description: Three times today's 200 requests per second.
      with: { rate: 600/s }
      require: metric(latency p99 from 4s to 9s) < 100ms
      minimize: stale-reads
    write-heavy:
      description: Three times today's load, with 60% writes. No requirement covers this case.
      with: { rate: 600/s, clients.users.mix: { read: 40, write: 60 } }
      maximize: availability from 4s to 9s
