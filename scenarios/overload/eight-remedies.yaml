lightcone: 1
title: Eight remedies for one retry storm
concept: overload
summary: The same shop, the same crash, the same luck. At 14 s one thing is changed. Eight changes end the storm, two popular ones do not.
also: [retry budget, load shedding, LIFO queue, request cancellation, backoff, circuit breaker]
services:
  gateway: { program: balancer, calls: orders, rule: least-connections }
  orders: { replicas: 3, slots: 4, work: "lognormal(41ms, 0.5)", room: 130, calls: store }
  store: { program: raft, nodes: 5, options: { electionTimeout: 1s..2s, heartbeat: 100ms } }
clients:
  people: { calls: gateway, nodes: 20, rate: 150/s, from: 4s, keys: 100, mix: { read: 80, write: 20 }, policy: { timeout: 1s, retry: { attempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 10s, crash: store.leader, for: 3s }
  - { at: 14s, muted: true, load: people, to: 150/s } # a remedy takes its place
run: { until: 35s }
params:
  remedy: { path: "faults[1]", label: remedy }
metrics: [recovered, recovery-time, wasted-work, goodput from 28s]
claims:
  - { say: "Left alone, the shop does not come back.", expect: "metric(recovered) == 0" }
  - { say: "1. Nobody asks again.", with: { remedy: { at: 14s, change: people, to: { policy: { timeout: 1s } } } }, expect: "metric(recovered) == 1" }
  - { say: "2. A budget allows one repetition for ten requests.", with: { remedy: { at: 14s, change: people, to: { policy: { timeout: 1s, retry: { attempts: 3 }, budget: { tokens: 100, retry: 10 } } } } }, expect: "metric(recovered) == 1" }
  - { say: "3. A breaker lets nothing out for five seconds once half of the requests fail.", with: { remedy: { at: 14s, change: people, to: { policy: { timeout: 1s, retry: { attempts: 3 }, breaker: { openFor: 5s } } } } }, expect: "metric(recovered) == 1" }
  - { say: "4. Customers wait for three seconds.", with: { remedy: { at: 14s, change: people, to: { policy: { timeout: 3s, retry: { attempts: 3 } } } } }, expect: "metric(recovered) == 1" }
  - { say: "5. The queue is shorter than their patience.", with: { remedy: { at: 14s, change: orders, to: { room: 40 } } }, expect: "metric(recovered) == 1" }
  - { say: "6. Who has waited for 300 ms is turned away.", with: { remedy: { at: 14s, change: orders, to: { patience: 300ms } } }, expect: "metric(recovered) == 1" }
  - { say: "7. The newest request is served first.", with: { remedy: { at: 14s, change: orders, to: { queue: lifo } } }, expect: "metric(recovered) == 1" }
  - { say: "8. For five seconds only a quarter of the customers is let in.", with: { remedy: { at: 14s, load: people, to: 40/s, for: 5s } }, expect: "metric(recovered) == 1" }
  - { say: "Waiting longer before each repetition does not help: as many come, only later.", with: { remedy: { at: 14s, change: people, to: { policy: { timeout: 1s, retry: { attempts: 3, wait: 2s } } } } }, expect: "metric(recovered) == 0" }
  - { say: "A quarter more slots do not help either.", with: { remedy: { at: 14s, change: orders, to: { slots: 5 } } }, expect: "metric(recovered) == 0" }
lesson: ./eight-remedies.md
next: overload/time-outs-that-are-too-short
