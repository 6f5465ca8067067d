lightcone: 2
title: A manual Redis failover loses about 10 s of writes
concept: outages
summary: An operator promotes a replica. The old primary keeps acknowledging writes for about ten seconds, and then discards them.
keywords: [Redis Sentinel, SENTINEL FAILOVER, manual failover, coordinated failover, lost writes]
services:
  redis: { program: redis, nodes: 2 }
  sentinel: { program: sentinel, nodes: 3, options: { monitor: redis } }
clients:
  # The client keeps its connection until the server rejects a write.
  script: { calls: redis, rate: 1/s, arrivals: constant, keys: 1, mix: { write: 1 } }
network: { latency: "uniform(0.1ms, 0.3ms)", connections: {} }
faults:
  - { at: 10s, admin: sentinel1, command: failover, label: Manual failover }
run: { until: 30s }
checks: []
metrics: [split-brain, discarded-writes, availability]
pair:
  sides:
    - { name: As it happened, description: The old primary is not told that the replica was promoted }
    - { name: With the fix, description: The primary stops writes before the promotion, with: { "faults[0].command": switchover } }
  outcomes:
    - { label: Time with two primaries, metric: split-brain }
    - { label: Acknowledged writes lost, metric: discarded-writes }
claims:
  - { description: "The replica is promoted while the old primary keeps its role for about ten seconds.", expect: "leaders(at=15s) == 2 and metric(split-brain) > 9.5s and metric(split-brain) < 11.5s" }
  - { description: "The client sees no error, but ten seconds of its writes are discarded.", expect: "metric(availability) == 1 and metric(discarded-writes) >= 9 and metric(discarded-writes) <= 12" }
  - description: A coordinated failover also promotes the replica, but there are never two primaries and no write is lost.
    with: { "faults[0].command": switchover }
    expect: "leader() == redis2 and metric(split-brain) == 0ms and metric(discarded-writes) == 0"
view:
  figure: { kind: history, title: Primaries and lost writes, lanes: [redis], annotations: [discards as loses every write since the failover], from: 5s, to: 25s }
