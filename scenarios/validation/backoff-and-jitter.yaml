lightcone: 2
title: Exponential backoff and jitter
concept: overload
summary: A hundred clients update one row under optimistic concurrency control, and one wins each round. The backoff policy determines the total work and the completion time.
keywords: [backoff, jitter, optimistic locking, compare and set]
# Brooker, "Exponential backoff and jitter" (AWS Architecture Blog, 2015), and its simulator: each client reads the row and writes it unless
# another one has written since. The backoff before the n-th retry is 5 ms · 2^n, capped at 2 s.
services:
  db: { program: single-node, nodes: 1 }
clients:
  people:
    calls: db
    count: 100
    mix: { update: 1 }
    thinkTime: 0s
    maxOperations: 1
    policy: { retry: { maxAttempts: 1000000, initialBackoff: 10ms, multiplier: 2, maxBackoff: 2s, jitter: 0%..100% } }
network: { latency: "normal(10ms, 2ms)" }
run: { until: 20s }
params:
  jitter: { path: clients.people.policy.retry.jitter, choices: [100%, 50%..100%, 0%..100%], label: fraction of the backoff }
checks: []
metrics: [cas, completion-time]
claims:
  - { description: "Every client's write eventually succeeds.", expect: "metric(cas-ok) == 100" }
  - { description: "Most write attempts fail with a conflict.", expect: "metric(cas) > 500" }
