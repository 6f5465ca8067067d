lightcone: 2
title: The cost of secondary indexes
concept: storage
summary: Each index is another tree that every write has to change. Three indexes saturate a disk that one table leaves mostly idle.
keywords: [secondary index, write amplification, B-tree, buffer pool, IOPS]
services:
  db:
    program: single-node
    nodes: 1
    valueSize: 500B
    disk: { iops: 1000, fsyncLatency: 1ms }
    storage: { engine: btree, dataSize: 10GB, cacheSize: 64MB, checkpointInterval: 500ms, indexes: 0 }
  api: { concurrency: 1000, serviceTime: 1ms, calls: db, policy: {} }
clients:
  users: { calls: api, rate: 100/s, keys: 1000000, mix: { write: 100 }, policy: { timeout: 2s } }
network: { latency: 500us }
run: { until: 10s }
params:
  indexes: { path: services.db.storage.indexes, choices: [0, 1, 3], label: secondary indexes }
  cache: { path: services.db.storage.cacheSize, choices: [64MB, 32GB], label: buffer pool }
metrics: [disk-utilization, write-amplification, latency p50, goodput]
predict:
  question: "Without secondary indexes, 100 updates per second keep the disk less than 30% busy. What happens with three?"
  at: 2s
  choices: ["Almost nothing, because index entries are small", "The load rises by about a third", "The disk is saturated"]
  answer: 3
  revealAt: 4s
  explanation: "The disk reads and writes whole pages, however small the change, and each index adds two pages to every update."
claims:
  - { description: "Without secondary indexes, the disk is less than 30% busy.", expect: "metric(disk-utilization) < 30% and metric(latency p50) < 10ms" }
  - { description: "One secondary index raises the disk's load to more than 60%.", with: { indexes: 1 }, expect: "metric(disk-utilization) > 60%" }
  - { description: "Three secondary indexes saturate the disk, and the median latency exceeds 100 ms.", with: { indexes: 3 }, expect: "metric(disk-utilization) > 95% and metric(latency p50) > 100ms" }
  - { description: "With all data in memory, nothing is read, but three indexes still keep the disk more than 60% busy.", with: { indexes: 3, cache: 32GB }, expect: "metric(disk-reads) == 0 and metric(disk-utilization) > 60%" }
lesson: ./secondary-indexes.md
next: storage/compaction-stall
view:
  result: "Disk {disk-utilization} busy, median latency {latency p50}"
  figure:
    kind: time-series
    title: Disk utilization
    series: [disk-utilization of db]
    interval: 2s
    variants:
      - { name: No secondary index }
      - { name: One, with: { indexes: 1 } }
      - { name: Three, with: { indexes: 3 } }
