lightcone: 2
title: Orchestrated saga
concept: services
summary: An orchestrator keeps the progress of its sagas in memory. It crashes, and the orders in progress stay half done.
keywords: [saga, orchestration, compensating transaction, distributed transaction, durable execution, workflow]
services:
  orders:
    concurrency: 100
    endpoints:
      place:
        saga: order
        durable: false
        steps:
          - { call: stock.reserve, compensate: stock.release }
          - { call: payments.charge, compensate: payments.refund }
          - { call: shipping.book }
  stock:
    concurrency: 100
    endpoints:
      reserve: { idempotent: true, serviceTime: 50ms }
      release: { idempotent: true, serviceTime: 50ms }
  payments:
    concurrency: 100
    endpoints:
      charge: { idempotent: true, serviceTime: 200ms }
      refund: { idempotent: true, serviceTime: 50ms }
  shipping:
    concurrency: 100
    endpoints:
      book: { idempotent: true, serviceTime: 50ms, errorRate: 10% }
clients:
  people: { calls: orders.place, count: 5, rate: 20/s, until: 10s, policy: { timeout: 2s } }
network: { latency: 1ms }
faults:
  - { at: 5s, crash: orders, for: 1s }
run: { until: 15s }
params:
  durable: { path: services.orders.endpoints.place.durable, choices: [false, true], label: durable saga log }
  idempotent: { path: services.payments.endpoints.charge.idempotent, choices: [false, true], label: idempotent charges }
checks: [saga-atomicity: invalid]
metrics: [sagas-completed, sagas-compensated, compensations, requests-deduplicated]
predict:
  question: "The orchestrator is about to crash with several sagas in progress. What happens to those orders?"
  at: 4950ms
  choices: ["They are completed after the restart", "They stay half done", "They are rolled back"]
  answer: 2
  revealAt: 12s
  explanation: "After the restart, no component knows that they need another step or a compensation."
claims:
  - { description: "About one saga in ten is compensated, and the crash leaves some sagas half done.", expect: "violated(saga-atomicity) and metric(sagas-compensated) > 0.07 * metric(sagas-completed) and metric(sagas-compensated) < 0.15 * metric(sagas-completed)" }
  - { description: "With a durable log, every saga completes or is rolled back, and repeated steps are deduplicated.", with: { durable: true }, expect: "check(saga-atomicity) == valid and metric(requests-deduplicated) > 0" }
  - { description: "Without the crash, every saga completes or is rolled back.", with: { faults: [] }, expect: "check(saga-atomicity) == valid" }
  - { description: "With a durable log but without idempotent charges, every saga finishes, but some customers pay twice.", with: { durable: true, idempotent: false }, expect: "violated(saga-atomicity) and metric(server-requests of payments endpoint charge) > metric(sagas-completed) + metric(sagas-compensated)" }
lesson: ./orchestrated-saga.md
next: services/choreographed-saga
view: { figure: { kind: time-series, title: Unfinished sagas, series: [sagas-unfinished of orders] } }
