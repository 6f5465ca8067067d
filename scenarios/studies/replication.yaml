lightcone: 2
title: Replication across regions
concept: replication
summary: Asynchronous replication keeps writes fast, and loses the latest ones with the primary's region. Synchronous replication does the opposite.
keywords: [synchronous or asynchronous replication, disaster recovery, RPO, multi-region, trade-off study]
prices: { replicaHour: 0.50, storageGBMonth: 0.10, crossRegionGB: 0.02 }
services:
  db:
    program: primary-backup
    nodes: 2
    options: { mode: async, heartbeatInterval: 100ms, failoverTimeout: 2s, fencing: false }
    valueSize: 2kB
    disk: { fsyncLatency: 1ms, size: 500GB }
clients:
  users:
    calls: db
    count: 4
    rate: 100/s
    mix: { read: 50, write: 50 }
    keys: 1000
    policy: { preset: failover, timeout: 500ms, deadline: 1s }
network:
  latency: lognormal(1ms, 0.3)
  regions: { east: [db1], west: [db2] }
  links:
    - { between: [east, west], latency: "lognormal(35ms, 0.1)", fifo: true }
    - { between: [users, west], latency: "lognormal(35ms, 0.1)" }
run: { until: 12s }
params:
  mode: { path: services.db.options.mode, choices: [async, sync], label: replication }
  distance: { path: "network.links[0].latency", label: latency between the regions }
checks: []
metrics: [write-latency p99, cost]
claims:
  - { description: "An asynchronous write does not wait for the other region.", expect: "metric(write-latency p99) < 10ms" }
  - { description: "A synchronous write takes a round trip to the other region.", with: { mode: sync }, expect: "metric(write-latency p50) > 70ms and metric(write-latency p50) < 80ms" }
study:
  question: Should the standby in the second region acknowledge each write?
  candidates:
    asynchronous: { description: "The primary responds first, and then replicates.", mode: async }
    synchronous:
      description: The primary responds once the standby has the write. It continues alone if the standby is silent for 2 s.
      mode: sync
      services.db.options.unreachable: skip
  scenarios:
    normal:
      require: metric(write-latency p99) < 200ms
    region loss:
      description: Messages to the standby's region are lost for 1 s from 3.5 s, and the primary's region is down from 4 s to 10 s.
      faults: [{ at: 3500ms, cut: { from: east, to: west }, for: 1s }, { at: 4s, crash: east, for: 6s }]
      require: [metric(discarded-writes) == 0, metric(availability from 8s to 10s) > 99%]
    standby loss:
      description: The standby is down from 4 s to 8 s.
      faults: [{ at: 4s, crash: west, for: 4s }]
      maximize: availability from 4s to 8s
  sensitivity: [distance]
