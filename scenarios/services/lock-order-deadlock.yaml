lightcone: 2
title: Lock-order deadlock
concept: services
summary: Payments and refunds take the same two locks in opposite orders. When a payment and a refund overlap, the service deadlocks.
keywords: [deadlock, lock ordering, circular wait, mutex, multithreading, dining philosophers]
services:
  bank:
    concurrency: 100
    locks: { customer: {}, merchant: {} }
    endpoints:
      pay: { lock: customer, steps: [{ serviceTime: 10ms }, { lock: merchant, serviceTime: 1ms }] }
      refund: { lock: merchant, steps: [{ serviceTime: 10ms }, { lock: customer, serviceTime: 1ms }] }
      ordered-refund: { lock: customer, steps: [{ serviceTime: 10ms }, { lock: merchant, serviceTime: 1ms }] }
clients:
  payments: { calls: bank.pay, rate: 10/s, policy: { timeout: 1s } }
  refunds: { calls: bank.refund, rate: 1/s, policy: { timeout: 1s } }
network: { latency: 1ms }
run: { until: 30s }
params:
  refund: { path: clients.refunds.calls, choices: [bank.refund, bank.ordered-refund], label: refund endpoint }
  timeout: { path: services.bank.locks.merchant.acquireTimeout, choices: [200ms], label: lock timeout }
checks: [no-deadlock: invalid]
metrics: [operations-ok, availability, acquire-timeouts]
predict:
  question: "A payment holds the customer lock, and a refund holds the merchant lock. Each needs the other next. Which requests fail?"
  at: 7085ms
  choices: ["Only one of the two", "These two, when their clients time out", "These two and all later ones"]
  answer: 3
  revealAt: 10s
  explanation: "A client's timeout releases no locks in the server, and every request needs them."
claims:
  - { description: "Requests succeed for about seven seconds. After the deadlock, no request succeeds.", expect: "violated(no-deadlock) and metric(availability to 7s) == 1 and metric(operations-ok from 7100ms) == 0" }
  - { description: "If both endpoints take the locks in the same order, every request succeeds.", with: { refund: bank.ordered-refund }, expect: "check(no-deadlock) == valid and metric(availability) == 1" }
  - { description: "Deadlocks still form. A 200 ms lock timeout breaks each one, and about 2% of requests fail.", with: { timeout: 200ms }, expect: "violated(no-deadlock) and metric(error-rate) > 0.01 and metric(error-rate) < 0.03" }
lesson: ./lock-order-deadlock.md
next: services/pool-deadlock
view:
  result: "{availability} succeed"
  figure:
    kind: history
    title: One payment and one refund
    lanes: [payments, refunds]
    trace: { payments: 7085ms, refunds: 7085ms }
    from: 7070ms
    to: 7115ms
