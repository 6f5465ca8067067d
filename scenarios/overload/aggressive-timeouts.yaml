lightcone: 2
title: Aggressive timeouts
concept: overload
summary: A search typically takes 40 ms and occasionally 160 ms. With an 80 ms timeout, nearly every search fails, although no component is faulty.
keywords: [timeout tuning, retry amplification, self-inflicted outage, latency percentile]
services:
  search: { concurrency: 10, serviceTime: "lognormal(40ms, 0.6)" }
clients:
  people: { calls: search, count: 10, rate: 150/s, mix: { read: 100 }, policy: { timeout: 80ms, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
run: { until: 30s }
params:
  timeout: { path: clients.people.policy.timeout, choices: [60ms, 80ms, 100ms, 200ms, 1s], label: client timeout }
metrics: [operations-ok, operations-fail, attempts, utilization, wasted-work]
predict:
  question: "The timeout is lowered to 80 ms, twice the median. How many searches fail all three attempts?"
  choices: ["About one in 500", "About one in eight", "Nearly all of them"]
  answer: 3
  revealAt: 5s
  explanation: "Retries add load, so the attempts do not fail independently."
claims:
  - { description: "With a 1 s timeout, every search succeeds.", with: { timeout: 1s }, expect: "metric(operations-fail) == 0 and metric(operations-ok) > 0" }
  - { description: "A 200 ms timeout is also long enough.", with: { timeout: 200ms }, expect: "metric(operations-fail) < 50" }
  - { description: "With a 100 ms timeout, the outage starts later, but more than half of the searches fail.", with: { timeout: 100ms }, expect: "metric(operations-fail) > metric(operations-ok)" }
  - { description: "With an 80 ms timeout, nearly all searches fail, and utilization exceeds 95%.", expect: "metric(operations-fail) > metric(operations-ok) * 20 and metric(utilization) > 0.95" }
  - { description: "With cancellation, less than 1% of the searches fail at 80 ms.", with: { services.search.cancellable: true, clients.people.policy.propagateCancellation: true }, expect: "metric(operations-fail) < metric(operations) * 0.01" }
lesson: ./aggressive-timeouts.md
next: overload/thundering-herd
view: { figure: { kind: curve, title: Mean goodput over 30 s, vary: { timeout: [60ms, 80ms, 100ms, 150ms, 200ms] }, metrics: [goodput] } }
