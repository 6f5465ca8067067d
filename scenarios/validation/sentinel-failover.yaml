lightcone: 2
title: Redis Sentinel failover
concept: replication
summary: The primary of a Redis pair is killed, and three Sentinels replace it.
keywords: [Redis failover time, Sentinel failover time]
# Measured with redis 7.0.15 on one machine, down-after-milliseconds 1000. Primary killed (40 times): a replica was promoted after 1389 ms,
# 1320 to 1484, and was announced after 2297 ms, 2215 to 2432. Primary stopped and continued (12 times): a replica was promoted after 1778 ms,
# 1383 to 2407, and the old primary accepted writes for another 10.04 s, 10.01 to 10.12.
services:
  store: { program: redis, nodes: 2 }
  sentinel: { program: sentinel, nodes: 3, options: { monitor: store, downAfter: 1s } }
clients:
  people: { calls: store, rate: 1/s }
network: { latency: "uniform(0.05ms, 0.15ms)", connections: {} }
faults:
  - { at: 11s..13s, crash: store1 }
run: { until: 28s }
checks: []
metrics: [time-to-leader, time-to-leader-known, split-brain]
claims:
  - { description: "The replica is promoted within 1.5 s and announced within 2.5 s.", expect: "metric(time-to-leader) < 1.5s and metric(time-to-leader-known) < 2.5s" }
