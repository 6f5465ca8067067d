lightcone: 2
title: Two Tarantool masters after etcd is partitioned
concept: outages
summary: A master and one router reach only an etcd member without a quorum. They miss a failover, and two masters accept writes.
keywords: [Tarantool Cartridge, stateful failover, split brain, etcd quorum, stale leader map]
services:
  storage: { program: primary-backup, nodes: 3, options: { mode: async, failover: managed, heartbeatInterval: 500ms } }
  # The failover module of each storage. It keeps the last leader map that it has read from etcd.
  # The storages still see each other, so only the operator starts a failover (priority 0).
  module:
    program: failover-manager
    nodes: 3
    options: { manages: storage, coordinator: etcd, ttl: 6s, loopInterval: 1s, retryTimeout: 2s, priority: 0, selfDemotion: false }
  etcd: { program: raft, nodes: 3, options: { heartbeatInterval: 100ms, electionTimeout: 500ms..1s, preVote: true, checkQuorum: true, reads: local } }
clients:
  router-a: { calls: storage, discovery: module, rate: 10/s, keys: 500, mix: { write: 1 } }
  router-b: { calls: storage, discovery: module, rate: 10/s, keys: 500, mix: { write: 1 } }
network: { latency: 1ms }
faults:
  # The master and router-a get the leader map only from etcd1, which has lost its quorum.
  - { at: 10s, partition: [[module1, etcd1], [etcd2, etcd3]], for: 30s }
  - { at: 10s, partition: [[router-a, etcd1], [module2, module3]], for: 30s }
  - { at: 17s, admin: module2, command: failover, label: Manual failover }
run: { until: 50s }
checks: []
metrics: [split-brain of storage, discarded-writes of router-a, discarded-writes of router-b, availability of router-a]
pair:
  sides:
    - { name: As it happened, description: The master trusts an etcd member without a quorum }
    - { name: With the fix, description: The master needs a quorum to keep its role, with: { services.module.options.selfDemotion: true } }
  outcomes:
    - { label: Time with two masters, metric: split-brain of storage }
    - { label: Acknowledged writes lost, metric: discarded-writes }
    - { label: Writes of router-a acknowledged, metric: availability of router-a }
claims:
  - { description: "Two masters accept writes until the partition ends, each from one router.", expect: "metric(split-brain of storage) > 20s and metric(writes-ok of router-a from 20s to 35s) > 100 and metric(writes-ok of router-b from 20s to 35s) > 100" }
  - { description: "The writes of the router with the old map are lost.", expect: "role(storage2) == primary and role(storage1) == backup and metric(discarded-writes of router-a) > 180" }
  - description: The old master resigns before the failover. Its router gets errors instead, and no acknowledged write is lost.
    with: { services.module.options.selfDemotion: true }
    expect: "role(storage2) == primary and metric(split-brain of storage) == 0ms and metric(discarded-writes) == 0 and metric(writes-ok of router-a from 20s to 35s) == 0"
view:
  figure: { kind: history, title: Masters, lanes: [storage], annotations: ["truncate as discards {value} log entries"], to: 50s }
