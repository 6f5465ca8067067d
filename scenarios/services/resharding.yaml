lightcone: 2
title: Adding a shard under load
concept: services
summary: A store grows from three Raft groups to four, and a leader crashes while keys move. The history stays linearizable.
keywords: [resharding, consistent hashing, rebalancing, sharded Raft, data migration]
services:
  db:
    program: raft
    nodes: 3
    disk: { fsyncLatency: 1ms }
    shards: { count: 3, maxCount: 4, by: consistent-hash, policy: { timeout: 200ms } }
clients:
  people: { calls: db, rate: 100/s, keys: 60, mix: { read: 30, write: 70 }, policy: { preset: failover, timeout: 300ms } }
faults:
  - { at: 3s, reshard: db, to: 4, rate: 20/s }
  - { at: 3.2s, crash: db-b.leader, for: 1s }
run: { until: 8s }
params:
  by: { path: services.db.shards.by, choices: [consistent-hash, hash], label: placement }
metrics: [keys-moved, availability from 1s]
predict:
  question: "A fourth shard joins three others on a hash ring. How many of the 60 keys move?"
  at: 2.9s
  choices: ["About a quarter", "About half", "About three quarters"]
  answer: 1
  revealAt: 7s
  explanation: "Only the new shard's share moves. No key moves between the old shards."
claims:
  - { description: "With consistent hashing, about a quarter of the keys move.", expect: "metric(keys-moved) >= 10 and metric(keys-moved) <= 20" }
  - { description: "The history stays linearizable despite the crash.", expect: "check(linearizable) == valid" }
  - { description: "With the hash modulo the number of shards, most keys move: three quarters on average.", with: { by: hash }, expect: "metric(keys-moved) >= 38 and metric(keys-moved) <= 52" }
lesson: ./resharding.md
next: services/strangler-migration
view:
  from: 2s
  result: "{keys-moved} of 60 keys moved"
  figure:
    kind: time-series
    title: Keys moved by adding a fourth shard
    limits: { All keys: 60 }
    series: [keys-moved]
    interval: 100ms
    variants:
      - { name: Modulo hashing, with: { by: hash } }
      - { name: Consistent hashing }
