lightcone: 2
title: Transactional outbox
concept: messages
summary: The shop commits each order and its event atomically. Despite three crashes, the warehouse receives every stored order and processes it once.
keywords: [change data capture, transactional outbox, cdc, exactly once, idempotent consumer]
services:
  shop: { replicas: 2, concurrency: 20, serviceTime: 1ms, calls: database }
  database: { program: single-node, nodes: 1, options: { cdc: events } }
  events: { program: queue, consumer: warehouse }
  warehouse: { program: single-node, nodes: 1, options: { idempotency: 1min } }
clients:
  people: { calls: shop, count: 4, rate: 40/s, until: 20s, mix: { read: 0, write: 100 }, keys: 20, policy: { timeout: 1s } }
network: { latency: 10ms }
faults:
  - { at: 3s, crash: shop1, for: 1s }
  - { at: 5s, crash: database1, for: 1s }
  - { at: 7s, crash: events1, for: 1s }
run: { until: 30s }
params:
  idempotency: { path: services.warehouse.options.idempotency, choices: [1ms, 1min], label: idempotency key retention }
checks: [at-least-once, at-most-once, ordered-delivery]
metrics: [updates-undelivered, updates-duplicated of warehouse, updates-reordered]
predict:
  question: "Three components are about to crash in turn. How often does the warehouse process each stored order?"
  at: 2900ms
  choices: ["At most once: some are lost", "Exactly once", "At least once: some are processed twice"]
  answer: 2
  revealAt: 20s
  explanation: "The database retries until every event is published, and the warehouse ignores duplicates."
claims:
  - { description: "Despite three crashes, no stored order is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "Each order is processed once.", expect: "metric(updates-duplicated) == 0" }
  - { description: "Orders arrive in the sequence in which they were written.", expect: "metric(updates-reordered) == 0" }
  - { description: "The shop recovers, and the database publishes its backlog.", expect: "metric(recovered) == 1 and metric(recovery-time) > 9s and metric(recovery-time) < 10s" }
  - { description: "Without deduplication, the warehouse processes some orders twice.", with: { idempotency: 1ms }, expect: "metric(updates-duplicated of warehouse) > 0" }
lesson: ./outbox.md
next: messages/projection-lag
view:
  result: "{updates-undelivered} orders lost, {updates-duplicated of warehouse} processed twice"
  figure:
    kind: time-series
    title: Orders and events
    series: [goodput as Orders confirmed, throughput of events as Events delivered]
    cumulative: true
    to: 20s
