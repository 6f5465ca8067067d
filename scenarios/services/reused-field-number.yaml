lightcone: 2
title: A reused field number
concept: services
summary: A new Protobuf field takes the number of a deleted one. No request fails, but every old order's discount is read as a tip.
keywords: [schema evolution, Protobuf, field number, reserved, tag reuse, silent data corruption]
schemas:
  order:
    format: protobuf
    versions:
      v1: { total: { number: 1, type: int32 }, discount: { number: 2, type: int32 } }
      v2: { total: { number: 1, type: int32 }, tip: { number: 2, type: int32 } }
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
  people: { calls: shop, rate: 60/s, keys: 200, mix: { read: 80, write: 20 }, policy: { timeout: 1s } }
faults:
  - { at: 20s, deploy: shop, version: v2 }
run: { until: 50s }
metrics: [records-misread, records-defaulted, decode-errors]
predict:
  question: "The new version reads an old order that has a discount. What does it get as the tip?"
  at: 20s
  choices: ["Zero, because the order has no tip", "The discount", "An error"]
  answer: 2
  revealAt: 30s
  explanation: "A Protobuf message contains field numbers, not names. Field 2 holds an integer, so the reader accepts it as the tip."
claims:
  - { description: "With the reused number, hundreds of orders are misread, and no request fails.", expect: "metric(records-misread) > 200 and metric(availability) == 1 and metric(decode-errors) == 0" }
  - { description: "Old orders are still misread long after the rollout.", expect: "metric(records-misread from 45s) > 10" }
  - { description: "With a new number, no order is misread, and the missing field is zero.", with: { schemas.order.versions.v2.tip.number: 3 }, expect: "metric(records-misread) == 0 and metric(records-defaulted) > 200" }
lesson: ./reused-field-number.md
next: services/rollback-meets-new-data
view:
  result: "{records-misread} orders misread, with {decode-errors} errors"
  figure: { kind: time-series, title: Orders that are read wrongly without an error, series: [records-misread as Misread orders, errors as Failed requests], interval: 2s }
