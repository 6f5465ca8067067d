lightcone: 2
title: A lock without fencing
concept: services
summary: A worker pauses while it holds a distributed lock. Its lease expires, and its late write erases another worker's update.
keywords: [fencing token, distributed lock, lease, Redlock, garbage collection pause, mutual exclusion]
services:
  workers:
    replicas: 2
    concurrency: 10
    locks: { counter: { store: locks, ttl: 2s, fencing: false } }
    endpoints:
      increment: { lock: counter, steps: { update: db, steps: { serviceTime: 200ms } } }
  locks: { program: single-node, nodes: 1 }
  db: { program: single-node, nodes: 1 }
clients:
  first: { calls: workers, target: workers1, count: [c1], script: [{ at: 1s, client: c1, call: increment }], policy: { timeout: 10s } }
  second: { calls: workers, target: workers2, count: [c2], script: [{ at: 2s, client: c2, call: increment }], policy: { timeout: 10s } }
network: { latency: 1ms }
faults:
  - { at: 1100ms, pause: workers1, for: 5s }
run: { until: 8s }
params:
  fencing: { path: services.workers.locks.counter.fencing, choices: [false, true], label: fencing tokens }
  ttl: { path: services.workers.locks.counter.ttl, choices: [2s, 10s], label: lease duration }
  renew: { path: services.workers.locks.counter.renewInterval, choices: [500ms], label: renewal interval }
checks: [mutual-exclusion: invalid, no-lost-updates: invalid]
metrics: [operations, operations-ok, operations-fail]
predict:
  question: "The first worker has read 0. During its pause, the second will increment the counter. What happens when the first resumes?"
  at: 1100ms
  choices: ["It writes 1, and an increment is lost", "It notices that its lease has expired, and stops", "The database rejects its write"]
  answer: 1
  revealAt: 7s
  explanation: "The worker is unaware of its pause, and the database knows nothing about the lock."
claims:
  - { description: "Both increments succeed, but their critical sections overlap, and one increment is lost.", expect: "metric(operations-ok) == 2 and violated(mutual-exclusion) and violated(no-lost-updates)" }
  - { description: "With fencing, both workers still believe that they hold the lock, but the late write fails, and no acknowledged increment is lost.", with: { fencing: true }, expect: "metric(operations-ok) == 1 and metric(operations-fail) == 1 and check(mutual-exclusion) == valid and check(no-lost-updates) == valid" }
  - { description: "Even if the holder renews its lease, an increment is lost, because the pause also stops the renewals.", with: { renew: 500ms }, expect: "violated(no-lost-updates)" }
  - { description: "A 10 s lease outlasts this pause, but the second request waits for more than four seconds.", with: { ttl: 10s }, expect: "check(no-lost-updates) == valid and metric(latency min) > 4s" }
lesson: ./lock-without-fencing.md
next: services/orchestrated-saga
view:
  figure:
    kind: time-series
    title: Workers that believe they hold the lock
    series: [resource-holders of workers]
    interval: 100ms
    limits: { Intended maximum: 1 }
