lightcone: 2
title: "Slack, 2022: cache misses that query every shard"
concept: outages
summary: An agent upgrade makes the control plane empty a quarter of the cache. Each miss queries every database shard, the queries time out, and the cache cannot refill.
keywords: [Slack, Memcached, Consul, Vitess, scatter query, cold cache, metastable failure, throttling]
# The fleet, the load and the hours of the incident are scaled down.
services:
  api: { program: load-balancer, calls: memcached, algorithm: consistent-hash }
  memcached: { program: cache, replicas: 4, calls: vitess, warm: true, policy: { timeout: 500ms } }
  # The table is sharded by user, so a lookup by channel has to query every shard.
  vitess: { serviceTime: "lognormal(80ms, 0.3)", queueSize: 30, shards: { count: 4, scatterGather: 100% } }
clients:
  boots: { calls: api, count: 4, rate: 70/s, keys: 600, mix: { read: 100 }, policy: { timeout: 1s, retry: { maxAttempts: 3, retryOn: [error, timeout, rejected] } } }
controllers:
  # The control plane replaces a node that leaves the service catalog with an empty one.
  mcrib:
    when: up(memcached1) == 0
    interval: 1s
    delay: 2s
    do: { admin: memcached1, command: purge }
faults:
  # The trigger: the Consul agent restarts, so the healthy node briefly leaves the catalog.
  - { at: 10s, partition: [[memcached1], [mcrib]], for: 1500ms, label: Agent restart }
  # The operators throttle client boots, and raise the limit in steps while the cache fills.
  - { at: 40s, reconfigure: api, to: { rateLimit: 20/s }, label: Throttled }
  - { at: 65s, reconfigure: api, to: { rateLimit: 40/s }, label: Limit raised }
  - { at: 85s, reconfigure: api, to: { rateLimit: 200/s }, label: Limit lifted }
run: { until: 105s }
metrics: [availability from 25s to 40s, hit-ratio of memcached1 from 30s to 40s, requests of vitess from 25s to 40s]
pair:
  sides:
    - { name: As it happened, description: Each miss queries every shard }
    - name: With the fix
      description: Each miss queries one shard
      with: &fix { services.vitess.shards: { count: 4 }, "faults[1].disabled": true, "faults[2].disabled": true, "faults[3].disabled": true }
  outcomes:
    - { label: Successful requests from 25 s to 40 s, metric: availability from 25s to 40s }
    - { label: "Hits on the emptied node, 30 s to 40 s", metric: hit-ratio of memcached1 from 30s to 40s }
    - { label: Database queries from 25 s to 40 s, metric: requests of vitess from 25s to 40s }
claims:
  - { description: "The warm cache serves every request until the control plane empties one node.", expect: "metric(hit-ratio to 12s) == 1 and metric(rule-triggers) == 1" }
  - { description: "The database is saturated and its responses are too late, so the node stays empty and its requests fail.", expect: "metric(utilization of vitess from 25s to 40s) > 99% and metric(hit-ratio of memcached1 from 30s to 40s) < 20% and metric(availability from 25s to 40s) < 85%" }
  - { description: "Throttling lets the cache fill, and the full load is then served.", expect: "metric(hit-ratio of memcached1 from 90s) > 80% and metric(availability from 90s) > 99%" }
  - { description: "Without throttling, the outage continues.", with: { "faults[1].disabled": true, "faults[2].disabled": true, "faults[3].disabled": true }, expect: "metric(availability from 90s) < 90%" }
  - { description: "If a miss queries one shard, the node refills by itself.", with: *fix, expect: "metric(hit-ratio of memcached1 from 30s to 40s) > 80% and metric(availability) > 99%" }
view:
  figure: { kind: time-series, title: The emptied cache node and the database, series: [utilization of vitess as Database utilization, hit-ratio of memcached1 as Hit ratio], interval: 2s }
