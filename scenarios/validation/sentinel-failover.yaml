lightcone: 2
title: A Sentinel failover takes as long as a real one
concept: replication
summary: Three Sentinels replace the primary of a Redis pair, which is killed.
keywords: [Redis failover time, Sentinel failover time]
# Measured with redis 7.0.15 on one machine, down-after-milliseconds 1000. Primary killed (40 times): a replica led after 1389 ms,
# 1320 to 1484, and was named after 2297 ms, 2215 to 2432. Primary stopped and continued (12 times): a replica led after 1778 ms,
# 1383 to 2407, and the old primary took writes for 10.04 s more, 10.01 to 10.12.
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
  - { description: "The replica leads within 1.5 s, and is named within 2.5 s.", expect: "metric(time-to-leader) < 1.5s and metric(time-to-leader-known) < 2.5s" }
