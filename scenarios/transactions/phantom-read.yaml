lightcone: 2
title: Phantom read
concept: transactions
summary: A report lists the same range of orders twice, and the second list has a new row. Locking the rows that it read did not prevent that.
keywords: [phantom, predicate read, range scan, repeatable read, gap lock, pagination]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: repeatable-read, operationTime: 40ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  kind: transactions
  style: rw-register
  clients: [report, shop]
  script:
    - { at: 100ms, client: shop, txn: [[w, o1, pen]] }
    - { at: 500ms, client: report, txn: [[scan, o1, o2], [scan, o1, o2]] }
    - { at: 515ms, client: shop, txn: [[w, o2, ink]] }
run: { until: 1s }
params:
  isolation: { path: cluster.options.isolation, choices: [read-committed, repeatable-read, snapshot-isolation, serializable], label: isolation level }
checks: [read-committed, serializable: invalid]
metrics: [phantom-rows]
predict:
  question: "The report's first scan has locked the only order. The shop now inserts a second one. What does the next scan return?"
  at: 550ms
  choices: ["One order, because the insert waits", "One order, from a snapshot", "Two orders"]
  answer: 3
  revealAt: 595ms
  explanation: The report locked the row that it found. The new row had no lock.
claims:
  - { description: "The second scan finds a row that the first did not.", expect: "metric(phantom-rows) == 1 and check(serializable) == invalid" }
  - { description: "Both scans read the same snapshot, and the insert does not wait.", with: { isolation: snapshot-isolation }, expect: "metric(phantom-rows) == 0 and metric(latency max, client=shop) < 60ms" }
  - { description: "The scan locks the whole range, so the insert waits for the report.", with: { isolation: serializable }, expect: "metric(phantom-rows) == 0 and metric(latency max, client=shop) > 70ms" }
lesson: ./phantom-read.md
next: transactions/optimistic-concurrency
view: { selected: n1, result: "Phantom rows: {phantom-rows}", figure: { kind: history, lanes: [report, shop], from: 490ms, to: 610ms } }
