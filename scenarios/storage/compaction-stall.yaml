lightcone: 2
title: A write stall causes an election
concept: storage
summary: A bulk import writes faster than compaction can keep up. The storage engine stalls writes, and the Raft leader steps down.
keywords: [write stall, compaction, LSM tree, RocksDB, leader election, disk bandwidth]
services:
  db:
    program: raft
    nodes: 3
    options: { electionTimeout: 500ms..1s, heartbeatInterval: 100ms, diskTimeout: 500ms }
    valueSize: 100kB
    disk: { bandwidth: 100MB/s, fsyncLatency: 1ms }
    storage: { engine: lsm, dataSize: 1GB, memtableSize: 4MB, maxLevel0Files: 8 }
  api: { concurrency: 1000, serviceTime: 1ms, calls: db, policy: { preset: failover } }
clients:
  users: { calls: api, rate: 10/s, keys: 10000, mix: { write: 100 }, policy: { timeout: 3s } }
  import: { calls: api, rate: 100/s, from: 5s, until: 15s, keys: 10000, mix: { write: 100 }, policy: { timeout: 3s } }
network: { latency: 500us }
run: { until: 25s }
params:
  rate: { path: clients.import.rate, choices: [15/s, 100/s], label: import rate }
  bandwidth: { path: services.db.disk.bandwidth, choices: [100MB/s, 500MB/s], label: disk bandwidth }
metrics: [elections from 3s, write-stall-time, availability of users]
predict:
  question: "The import writes 10 MB per second to disks that can do 100 MB per second. No node fails. What happens?"
  at: 5s
  choices: ["Nothing, because the disks have ten times the bandwidth", "Writes get a little slower", "Writes stop, and the leader steps down"]
  answer: 3
  revealAt: 15s
  explanation: "Compaction reads and writes each byte about ten times, so the disks cannot keep up."
claims:
  - { description: "Writes stall, and the cluster holds several elections although no node has failed.", expect: "metric(write-stalls) > 0 and metric(elections, from=3s) >= 2 and metric(elections, from=3s, to=5s) == 0" }
  - { description: "At 15 writes per second, the import causes no stall and no election.", with: { rate: 15/s }, expect: "metric(write-stalls) == 0 and metric(elections, from=3s) == 0" }
  - { description: "With five times the bandwidth, compaction keeps up.", with: { bandwidth: 500MB/s }, expect: "metric(write-stalls) == 0 and metric(elections, from=3s) == 0" }
lesson: ./compaction-stall.md
next: storage/archive-gap
view:
  result: "{elections from 3s} elections started"
  figure:
    kind: time-series
    title: Time in which writes are stalled
    series: [write-stall of db]
    interval: 1s
    from: 3s
    annotations: [elected as Election won]
