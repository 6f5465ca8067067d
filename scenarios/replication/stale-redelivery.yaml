lightcone: 2
title: A deletion is overtaken
concept: replication
summary: A search index hears of changes through a queue. The queue delivers an old row once more, after its deletion.
keywords: [derived data, search index, change data capture, at-least-once delivery, redelivery, reordering]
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
  perKey: { path: services.changes.orderByKey, choices: [false, true], label: one message of a key at a time }
  lease: { path: services.changes.visibilityTimeout, choices: [500ms, 2s], label: the queue waits for an answer }
checks: []
metrics: [operations-ok]
predict:
  question: "The row was deleted at 2 s, the index has removed it, and nobody writes it again. The index's answer to the first write was lost. What does a search find at 4.5 s?"
  at: 2.7s
  choices: ["Nothing, as at 2.5 s", "The deleted row", "Nothing: the index refuses an old message"]
  answer: 2
  revealAt: 4.51s
  explanation: The queue had no answer to its first message, so it delivered the row again. The index cannot tell that it is old.
claims:
  - { description: "The index carries out the deletion.", expect: "outcome(reader1, 1) == ok and result(reader1, 1) == none" }
  - { description: "Two seconds later it has the row again, and the database has not.", expect: "result(reader1, 2) == 1 and outcome(editor1, 3) == ok and result(editor1, 3) == none" }
  - { description: "If the queue waits for a message before it sends the next one of the same key, the deletion comes late, and last.", with: { perKey: true }, expect: "result(reader1, 1) == 1 and outcome(reader1, 2) == ok and result(reader1, 2) == none" }
  - { description: "A row that is delivered again before its deletion does no harm.", with: { lease: 500ms }, expect: "outcome(reader1, 2) == ok and result(reader1, 2) == none" }
lesson: ./stale-redelivery.md
next: replication/text-merge
view: { selected: search1 }
