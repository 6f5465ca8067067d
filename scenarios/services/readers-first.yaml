lightcone: 2
title: Readers first
concept: services
summary: A producer starts to send a wider integer before its consumer can read one. Its messages become dead letters until the consumer is upgraded.
keywords: [schema evolution, backward compatibility, forward compatibility, Avro, upgrade order, writers first]
schemas:
  order:
    format: avro
    versions:
      v1: { amount: { type: int } }
      v2: { amount: { type: long } }
services:
  checkout:
    replicas: 4
    serviceTime: 2ms
    startupTime: 2s
    calls: orders
    writerSchema: order.v1
    versions: { v2: { writerSchema: order.v2 } }
  orders: { program: queue, consumer: billing, maxDeliveries: 1 }
  billing:
    replicas: 4
    serviceTime: 2ms
    startupTime: 2s
    readerSchema: order.v1
    versions: { v2: { readerSchema: order.v2 } }
clients:
  people: { calls: checkout, rate: 40/s, mix: { write: 100 }, policy: { timeout: 1s } }
faults:
  - { at: 5s, deploy: checkout, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }
  - { at: 20s, deploy: billing, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }
run: { until: 35s }
metrics: [decode-errors, records-read]
predict:
  question: "Every amount still fits in 32 bits. What happens when the old consumer gets a message from the new producer?"
  at: 5s
  choices: ["It reads the amount correctly", "It reads a wrong amount", "It rejects the message"]
  answer: 3
  revealAt: 16s
  explanation: "Avro compares the two types, not the value. It can read an int as a long, but never a long as an int."
claims:
  - { description: "With the writers first, every message is rejected between the two rollouts.", expect: "metric(records-read from 14s to 20s) > 200 and metric(decode-errors from 14s to 20s) == metric(records-read from 14s to 20s)" }
  - { description: "The clients see no error, because the queue accepts every message.", expect: "metric(availability) == 1" }
  - { description: "With the readers first, no message is rejected.", with: { faults.0.deploy: billing, faults.1.deploy: checkout }, expect: "metric(decode-errors) == 0 and metric(records-read) > 1000" }
  - { description: "If both rollouts start together, some messages are still rejected.", with: { faults.1.at: 5s }, expect: "metric(decode-errors) > 20 and metric(decode-errors from 14s) == 0" }
lesson: ./readers-first.md
next: services/reused-field-number
view:
  result: "{decode-errors} messages rejected"
  figure:
    kind: time-series
    title: Messages that the consumer cannot read
    series: [decode-errors]
    interval: 1s
    variants:
      - { name: Writers first }
      - { name: Readers first, with: { faults.0.deploy: billing, faults.1.deploy: checkout } }
