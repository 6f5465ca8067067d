lightcone: 2
title: Retry storm mitigations
concept: overload
summary: Ten changes are tried on the same retry storm, each at 14 s and with the same seed. Eight end the storm. Two popular ones do not.
keywords: [retry storm, retry budget, load shedding, LIFO queue, request cancellation, backoff, circuit breaker]
services:
  gateway: { program: load-balancer, calls: orders, algorithm: least-connections }
  orders: { replicas: 3, concurrency: 4, serviceTime: "lognormal(41ms, 0.5)", maxInFlight: 130, calls: store }
  store: { program: raft, nodes: 5, options: { electionTimeout: 1s..2s, heartbeatInterval: 100ms } }
clients:
  people: { calls: gateway, count: 20, rate: 150/s, from: 4s, keys: 100, mix: { read: 80, write: 20 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 10s, crash: store.leader, for: 3s }
  - { at: 14s, disabled: true, load: people, to: 150/s } # placeholder that a mitigation replaces
run: { until: 35s }
params:
  mitigation: { path: "faults[1]", label: mitigation }
metrics: [recovered, recovery-time, wasted-work, goodput from 28s]
predict:
  question: "The storm has started. Which of these changes ends it?"
  at: 14s
  choices: ["A backoff of two seconds", "25% more concurrency in the service", "A shorter queue in the service"]
  answer: 3
  revealAt: 14s
  explanation: "In a short queue, the admitted requests finish before their clients time out."
claims:
  - { description: "Without a mitigation, the shop does not recover.", expect: "metric(recovered) == 0" }
  - { description: "If clients stop retrying, the shop recovers.", with: { mitigation: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s } } } }, expect: "metric(recovered) == 1" }
  - { description: "With a retry budget of one retry per ten requests, the shop recovers.", with: { mitigation: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3 }, retryBudget: { maxTokens: 100, retryCost: 10 } } } } }, expect: "metric(recovered) == 1" }
  - { description: "A circuit breaker opens for 5 s when half of the requests fail, and the shop recovers.", with: { mitigation: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3 }, circuitBreaker: { openDuration: 5s } } } } }, expect: "metric(recovered) == 1" }
  - { description: "If clients raise their timeout to 3 s, the shop recovers.", with: { mitigation: { at: 14s, reconfigure: people, to: { policy: { timeout: 3s, retry: { maxAttempts: 3 } } } } }, expect: "metric(recovered) == 1" }
  - { description: "A bounded queue keeps the queueing delay below the client timeout, and the shop recovers.", with: { mitigation: { at: 14s, reconfigure: orders, to: { maxInFlight: 40 } } }, expect: "metric(recovered) == 1" }
  - { description: "A queue timeout rejects requests that have waited for 300 ms, and the shop recovers.", with: { mitigation: { at: 14s, reconfigure: orders, to: { queueTimeout: 300ms } } }, expect: "metric(recovered) == 1" }
  - { description: "A LIFO queue serves the newest request first, and the shop recovers.", with: { mitigation: { at: 14s, reconfigure: orders, to: { queueDiscipline: lifo } } }, expect: "metric(recovered) == 1" }
  - { description: "If only a quarter of the traffic is admitted for 5 s, the shop recovers.", with: { mitigation: { at: 14s, load: people, to: 40/s, for: 5s } }, expect: "metric(recovered) == 1" }
  - { description: "A longer backoff does not help: the same number of retries arrive, only later.", with: { mitigation: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3, initialBackoff: 2s } } } } }, expect: "metric(recovered) == 0" }
  - { description: "Raising concurrency by 25% does not help, because retries triple the load.", with: { mitigation: { at: 14s, reconfigure: orders, to: { concurrency: 5 } } }, expect: "metric(recovered) == 0" }
lesson: ./retry-storm-mitigations.md
next: overload/aggressive-timeouts
view:
  result: "Recovery time: {recovery-time}"
  figure:
    kind: time-series
    title: Goodput after a change at 14 s
    series: [goodput]
    interval: 1s
    from: 5s
    variants:
      - { name: No change }
      - { name: Shorter queue, with: { mitigation: { at: 14s, reconfigure: orders, to: { maxInFlight: 40 } } } }
      - { name: Longer backoff, with: { mitigation: { at: 14s, reconfigure: people, to: { policy: { timeout: 1s, retry: { maxAttempts: 3, initialBackoff: 2s } } } } } }
      - { name: More concurrency, with: { mitigation: { at: 14s, reconfigure: orders, to: { concurrency: 5 } } } }
