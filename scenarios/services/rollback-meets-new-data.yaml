lightcone: 2
title: A rollback meets new data
concept: services
summary: A release adds an order status and is rolled back. The old code returns, but it cannot read the orders that the new code stored.
keywords: [schema evolution, rollback safety, forward compatibility, two-phase deployment, enum, Avro]
schemas:
  order:
    format: avro
    versions:
      v1: { status: { type: enum, symbols: [OPEN, PAID] } }
      v2: { status: { type: enum, symbols: [OPEN, PAID, ON_HOLD] } }
services:
  shop:
    replicas: 4
    serviceTime: 2ms
    startupTime: 1s
    calls: db
    readerSchema: order.v1
    writerSchema: order.v1
    versions: { v2: { readerSchema: order.v2, writerSchema: order.v2 } }
  db: { program: single-node, nodes: 1 }
clients:
  people: { calls: shop, rate: 80/s, keys: 200, mix: { read: 80, write: 20 }, policy: { timeout: 1s } }
faults:
  - { at: 5s, deploy: shop, version: v2 }
  - { at: 30s, deploy: shop, version: v1 }
run: { until: 55s }
metrics: [decode-errors from 30s, availability from 33s to 38s]
predict:
  question: "Version 1 ran without errors before the release. What happens after the rollback to it?"
  at: 30s
  choices: ["It runs without errors again", "Errors occur only while both versions run", "Errors continue after the last new replica is gone"]
  answer: 3
  revealAt: 42s
  explanation: "The rollback replaces the code, but not the stored orders. Those with the new status stay unreadable until they are overwritten."
claims:
  - { description: "No request fails while only the new version runs.", expect: "metric(availability from 10s to 30s) == 1" }
  - { description: "After the rollback, more than 10% of the requests fail, and some still fail 20 s later.", expect: "metric(availability from 33s to 38s) < 0.9 and metric(decode-errors from 50s) > 0" }
  - { description: "If the old version can already read the new status, no request fails.", with: { services.shop.readerSchema: order.v2 }, expect: "metric(availability) == 1" }
  - { description: "With a default symbol, no request fails, but the old version loses the new status.", with: { schemas.order.versions.v1.status.enumDefault: OPEN }, expect: "metric(availability) == 1 and metric(records-defaulted from 30s) > 100" }
lesson: ./rollback-meets-new-data.md
next: services/expand-backfill-contract
view:
  result: "{decode-errors from 30s} reads failed after the rollback"
  figure: { kind: time-series, title: Unreadable orders after a rollback, series: [decode-errors of shop.v1 as Version 1, decode-errors of shop.v2 as Version 2], interval: 1s }
