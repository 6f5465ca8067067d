lightcone: 2
title: Time-outs that are too short
concept: overload
summary: A search takes 40 ms, now and then 160 ms. With a time-out of 80 ms nearly every search fails, though nothing is broken.
keywords: [timeout tuning, retry amplification, self-inflicted outage, latency percentile]
services:
  search: { concurrency: 10, serviceTime: "lognormal(40ms, 0.6)" }
clients:
  people: { calls: search, count: 10, rate: 150/s, mix: { read: 100 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
run: { until: 30s }
params:
  timeout: { path: clients.people.policy.timeout, choices: [60ms, 80ms, 100ms, 200ms, 1s], label: people wait for }
metrics: [operations-ok, operations-fail, attempts, utilization, wasted-work]
claims:
  - { description: "With a time-out of a second everybody is answered.", expect: "metric(operations-fail) == 0 and metric(operations-ok) > 0" }
  - { description: "200 ms are enough, too.", with: { timeout: 200ms }, expect: "metric(operations-fail) < 50" }
  - { description: "With 100 ms more than half of the searches fail.", with: { timeout: 100ms }, expect: "metric(operations-fail) > metric(operations-ok)" }
  - { description: "With 80 ms nearly all of them fail, and the service has never been so busy.", with: { timeout: 80ms }, expect: "metric(operations-fail) > metric(operations-ok) * 20 and metric(utilization) > 0.95" }
  - { description: "With cancellation, less than 1% of the searches fail at 80 ms.", with: { timeout: 80ms, services.search.cancellable: true, clients.people.policy.propagateCancellation: true }, expect: "metric(operations-fail) < metric(operations) * 0.01" }
lesson: ./aggressive-timeouts.md
next: overload/thundering-herd
