lightcone: 2
title: B-tree or LSM tree
concept: storage
summary: Random writes saturate the disk under a B-tree, while an LSM tree writes sequentially. For range scans, the B-tree reads less.
keywords: [B-tree, LSM tree, hash index, storage engine, write amplification, IOPS]
services:
  db:
    program: transactional
    nodes: 1
    options: { operationTime: 100us }
    valueSize: 1kB
    disk: { iops: 1000, bandwidth: 125MB/s, fsyncLatency: 5ms }
    storage: { engine: btree, dataSize: 1GB, cacheSize: 4MB, keyOrder: numeric, checkpointInterval: 500ms }
  api: { concurrency: 200, serviceTime: 100us, calls: db }
clients:
  users:
    calls: api
    kind: transactions
    style: rw-register
    count: 20
    thinkTime: 5ms
    keys: 1000000
    length: [1, 1]
    mix: { write: 100 }
    policy: {}
network: { latency: 250us }
run: { until: 5s, record: metrics }
params:
  storage:
    path: services.db.storage
    label: storage engine
    choices:
      - "{ engine: lsm, dataSize: 1GB, cacheSize: 4MB, keyOrder: numeric, memtableSize: 500kB }"
      - "{ engine: hash, dataSize: 1GB, cacheSize: 4MB }"
  mix: { path: clients.users.mix, choices: ["{ read: 100 }", "{ scan: 100 }"], label: workload }
metrics: [goodput, disk-utilization, write-amplification, read-amplification]
predict:
  question: "Clients update random 1 kB rows. With a B-tree, the disk allows about 370 updates per second. What does an LSM tree reach?"
  at: 1s
  choices: ["Fewer, because compaction rewrites the data many times", "About the same, because the disk is the same", "About three times as many"]
  answer: 3
  revealAt: 2s
  explanation: "The LSM tree writes more bytes, but in a few large operations. This disk is short of operations, not bandwidth."
claims:
  - { description: "The B-tree keeps the disk more than 85% busy with fewer than 400 updates per second.", expect: "metric(disk-utilization) > 85% and metric(goodput) < 400/s and metric(write-amplification) < 9" }
  - { description: "A B-tree update takes about 2.5 disk operations.", expect: "metric(disk-reads) + metric(disk-writes) > 2.4 * metric(operations-ok) and metric(disk-reads) + metric(disk-writes) < 2.6 * metric(operations-ok)" }
  - { description: "The LSM tree handles more than 1,100 updates per second, although it writes each byte more than 12 times.", with: { storage: { engine: lsm, dataSize: 1GB, cacheSize: 4MB, keyOrder: numeric, memtableSize: 500kB } }, expect: "metric(goodput) > 1100/s and metric(write-amplification) > 12" }
  - { description: "A B-tree serves more than 500 scans per second.", with: { clients.users.scan: { length: 100 }, mix: { scan: 100 } }, expect: "metric(goodput) > 500/s" }
  - { description: "An LSM tree reads every level, and serves fewer than 300 scans per second.", with: { clients.users.scan: { length: 100 }, mix: { scan: 100 }, storage: { engine: lsm, dataSize: 1GB, cacheSize: 4MB, keyOrder: numeric, memtableSize: 500kB } }, expect: "metric(goodput) < 300/s" }
  - { description: "A hash index looks up every row separately, and serves about 10 scans per second.", with: { clients.users.scan: { length: 100 }, mix: { scan: 100 }, storage: { engine: hash, dataSize: 1GB, cacheSize: 4MB } }, expect: "metric(goodput) < 12/s and metric(goodput) > 8/s" }
lesson: ./btree-or-lsm.md
next: storage/index-or-scan
view:
  result: "Goodput {goodput}, disk {disk-utilization} busy"
  figure:
    kind: time-series
    title: Goodput of random updates
    series: [goodput]
    interval: 1s
    variants:
      - { name: B-tree }
      - { name: LSM tree, with: { storage: { engine: lsm, dataSize: 1GB, cacheSize: 4MB, keyOrder: numeric, memtableSize: 500kB } } }
