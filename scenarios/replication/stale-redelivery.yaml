lightcone: 2
title: Redelivery to a search index
concept: replication
summary: A search index receives a database's changes through a queue, and one acknowledgment is lost.
keywords: [stale redelivery, derived data, search index, change data capture, at-least-once delivery, redelivery, reordering]
services:
  database: { program: single-node, nodes: 1, options: { cdc: changes } }
  changes: { program: queue, consumer: search, prefetch: 10, visibilityTimeout: 2s }
  search: { program: single-node, nodes: 1 }
clients:
  editor:
    calls: database
    script:
      - { at: 1s, client: editor1, write: [x, 1] }
      - { at: 2s, client: editor1, delete: x }
      - { at: 4.5s, client: editor1, read: x }
  reader:
    calls: search
    script:
      - { at: 2.5s, client: reader1, read: x }
      - { at: 4.5s, client: reader1, read: x }
network: { latency: 5ms }
faults:
  - { at: 900ms, cut: [search1, changes1], for: 500ms }
run: { until: 5s }
seed: 1
params:
  orderByKey: { path: services.changes.orderByKey, choices: [false, true], label: order by key }
  visibilityTimeout: { path: services.changes.visibilityTimeout, choices: [500ms, 2s], label: visibility timeout }
checks: []
metrics: [operations-ok]
predict:
  question: "The index has applied the deletion, and no client writes x again. What does a search for x return at 4.5 s?"
  at: 2.7s
  choices: ["Nothing, as at 2.5 s", "An error", "The deleted row"]
  answer: 3
  revealAt: 4.51s
  explanation: The index cannot tell that the redelivered write is older than the deletion.
claims:
  - { description: "The index applies the deletion.", expect: "outcome(reader1, 1) == ok and result(reader1, 1) == none" }
  - { description: "Two seconds later, the row is back in the index but not in the database.", expect: "result(reader1, 2) == 1 and outcome(editor1, 3) == ok and result(editor1, 3) == none" }
  - { description: "With per-key ordering, the deletion is applied last. It is delayed, so the read at 2.5 s is stale.", with: { orderByKey: true }, expect: "result(reader1, 1) == 1 and outcome(reader1, 2) == ok and result(reader1, 2) == none" }
  - { description: "The write is still applied twice, but it is redelivered before the deletion, so the row stays deleted.", with: { visibilityTimeout: 500ms }, expect: "outcome(reader1, 2) == ok and result(reader1, 2) == none" }
lesson: ./stale-redelivery.md
next: replication/text-merge
view: { selected: search1, figure: { kind: history } }
