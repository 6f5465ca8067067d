lightcone: 2
title: Eight remedies for one retry storm
concept: overload
summary: The same shop, the same crash, the same luck. At 14 s one thing is changed. Eight changes end the storm, two popular ones do not.
keywords: [retry budget, load shedding, LIFO queue, request cancellation, backoff, circuit breaker]
services:
  gateway: { program: load-balancer, calls: orders, algorithm: least-connections }
  orders: { replicas: 3, concurrency: 4, serviceTime: "lognormal(41ms, 0.5)", maxInFlight: 130, calls: store }
  store: { program: raft, nodes: 5, options: { electionTimeout: 1s..2s, heartbeatInterval: 100ms } }
clients:
  people: { calls: gateway, count: 20, rate: 150/s, from: 4s, keys: 100, mix: { read: 80, write: 20 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 10s, crash: store.leader, for: 3s }
  - { at: 14s, disabled: true, load: people, to: 150/s } # a remedy takes its place
run: { until: 35s }
params:
  remedy: { path: "faults[1]", label: remedy }
metrics: [recovered, recovery-time, wasted-work, goodput from 28s]
claims:
  - { description: "Left alone, the shop does not come back.", expect: "metric(recovered) == 0" }
  - { description: "1. Nobody asks again.", with: { remedy: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s } } } }, expect: "metric(recovered) == 1" }
  - { description: "2. A budget allows one repetition for ten requests.", with: { remedy: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3 }, retryBudget: { maxTokens: 100, retryCost: 10 } } } } }, expect: "metric(recovered) == 1" }
  - { description: "3. A breaker lets nothing out for five seconds once half of the requests fail.", with: { remedy: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3 }, circuitBreaker: { openDuration: 5s } } } } }, expect: "metric(recovered) == 1" }
  - { description: "4. Customers wait for three seconds.", with: { remedy: { at: 14s, reconfigure: people, to: { policy: { timeout: 3s, retry: { maxAttempts: 3 } } } } }, expect: "metric(recovered) == 1" }
  - { description: "5. The queue is shorter than their patience.", with: { remedy: { at: 14s, reconfigure: orders, to: { maxInFlight: 40 } } }, expect: "metric(recovered) == 1" }
  - { description: "6. Who has waited for 300 ms is turned away.", with: { remedy: { at: 14s, reconfigure: orders, to: { queueTimeout: 300ms } } }, expect: "metric(recovered) == 1" }
  - { description: "7. The newest request is served first.", with: { remedy: { at: 14s, reconfigure: orders, to: { queueDiscipline: lifo } } }, expect: "metric(recovered) == 1" }
  - { description: "8. For five seconds only a quarter of the customers is let in.", with: { remedy: { at: 14s, load: people, to: 40/s, for: 5s } }, expect: "metric(recovered) == 1" }
  - { description: "Waiting longer before each repetition does not help: as many come, only later.", with: { remedy: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3, initialBackoff: 2s } } } } }, expect: "metric(recovered) == 0" }
  - { description: "A quarter more slots do not help either.", with: { remedy: { at: 14s, reconfigure: orders, to: { concurrency: 5 } } }, expect: "metric(recovered) == 0" }
lesson: ./retry-storm-mitigations.md
next: overload/aggressive-timeouts
