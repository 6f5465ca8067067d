lightcone: 2
title: Index or full scan
concept: storage
summary: An index reads one random page for each row. Once a query needs enough rows, reading the whole table in order is faster.
keywords: [index scan, sequential scan, query plan, selectivity, random I/O]
services:
  db:
    program: transactional
    nodes: 1
    options: { operationTime: 0 }
    valueSize: 200B
    disk: { iops: 2000, bandwidth: 100MB/s }
    storage: { engine: btree, dataSize: 20MB, cacheSize: 0B }
clients:
  by-index: { calls: db, kind: transactions, count: 1, thinkTime: 0, maxOperations: 1, keys: 100000, length: [1, 1], mix: { scan: 1 }, scan: { length: 2000 }, policy: {} }
  by-scan: { calls: db, kind: transactions, count: 1, thinkTime: 0, from: 1s, maxOperations: 1, keys: 100000, length: [1, 1], mix: { scan: 1 }, scan: { plan: full-scan }, policy: {} }
network: { latency: 0 }
run: { until: 2s, record: metrics }
params:
  rows: { path: clients.by-index.scan.length, range: [1, 2000], label: rows }
  iops: { path: services.db.disk.iops, choices: [2000, 20000], label: disk operations per second }
metrics: [latency max of by-index, latency max of by-scan]
predict:
  question: "A query needs 2,000 of the table's 100,000 rows. Which is faster, the index or a full scan?"
  at: 1ms
  choices: ["The index, by about 50 times", "Both take about as long", "The full scan"]
  answer: 3
  revealAt: 1300ms
  explanation: "The rows are scattered, so the index reads about 1,500 pages one by one. The scan reads all pages in about 100 large operations."
claims:
  - { description: "For 2% of the rows, the index takes more than twice as long as a full scan.", expect: "metric(latency max, client=by-index) > metric(latency max, client=by-scan) * 2" }
  - { description: "For 100 rows, the index is more than four times as fast.", with: { rows: 100 }, expect: "metric(latency max, client=by-index) * 4 < metric(latency max, client=by-scan)" }
  - { description: "With ten times the IOPS, the index wins for 2,000 rows too.", with: { iops: 20000 }, expect: "metric(latency max, client=by-index) < metric(latency max, client=by-scan)" }
lesson: ./index-or-scan.md
next: storage/secondary-indexes
view:
  result: "Index {latency max of by-index}, full scan {latency max of by-scan}"
  figure:
    kind: curve
    title: Query time
    vary: { rows: [10, 250, 500, 750, 1000, 1500, 2000] }
    metrics: [latency max of by-index as Index, latency max of by-scan as Full scan]
