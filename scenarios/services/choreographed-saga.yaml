lightcone: 2
title: Choreographed saga
concept: services
summary: Services run a saga by reacting to each other's events. Lost acknowledgments cause redeliveries, and customers are charged twice.
keywords: [saga, choreography, event-driven, idempotent consumer, idempotency key, distributed transaction]
services:
  orders:
    concurrency: 10
    endpoints:
      place: [{ sagaStep: order, serviceTime: 5ms }, placed]
      cancel: { sagaCompensation: order, idempotent: true, serviceTime: 5ms }
  placed: { program: queue, consumer: payments.charge, prefetch: 10, visibilityTimeout: 1s }
  payments:
    concurrency: 10
    endpoints:
      charge: { sagaStep: order, idempotent: false, call: bank, onFailure: declined }
  declined: { program: queue, consumer: orders.cancel, prefetch: 10, visibilityTimeout: 1s }
  bank: { concurrency: 10, serviceTime: 20ms, errorRate: 5% }
clients:
  people: { calls: orders.place, count: 5, rate: 20/s, until: 10s, policy: { timeout: 2s } }
network:
  latency: 1ms
  links: [{ from: payments1, to: placed1, loss: 10% }]
run: { until: 20s }
params:
  idempotent: { path: services.payments.endpoints.charge.idempotent, choices: [false, true], label: idempotent charges }
  loss: { path: "network.links[0].loss", choices: [0%, 10%], label: lost acknowledgments }
checks: [saga-atomicity: invalid]
metrics: [operations, requests of bank, messages-redelivered, compensations, requests-deduplicated]
predict:
  question: "The payments service processes every event, but 10% of its acknowledgments are lost. What happens to those orders?"
  choices: ["They are charged again", "They are canceled", "Nothing, because they are already paid"]
  answer: 1
  revealAt: 5s
  explanation: "The queue redelivers each unacknowledged event, and the service calls the bank again."
claims:
  - { description: "Every order is accepted, but the bank receives about 1.1 charges per order.", expect: "violated(saga-atomicity) and metric(availability) == 1 and metric(requests of bank) > 1.06 * metric(operations) and metric(requests of bank) < 1.16 * metric(operations)" }
  - { description: "With idempotent charges, events are still redelivered, but the bank receives one charge per order.", with: { idempotent: true }, expect: "check(saga-atomicity) == valid and metric(messages-redelivered) > 0 and metric(requests of bank) == metric(operations)" }
  - { description: "Without lost acknowledgments, no order is charged twice, and declined orders are canceled.", with: { loss: 0% }, expect: "check(saga-atomicity) == valid and metric(compensations) > 0" }
lesson: ./choreographed-saga.md
next: services/snapshots-and-replay
view:
  result: "{requests of bank} charges for {operations} orders"
  figure:
    kind: time-series
    title: Orders and charges
    series: [new-requests as Orders, offered-load of bank as Charges]
    cumulative: true
    interval: 1s
