lightcone: 2
title: A hundred clients update one row
concept: overload
summary: Optimistic concurrency control lets one client in a round win. How the others wait decides how much work it takes, and how long.
keywords: [backoff, jitter, optimistic locking, compare and set]
# Brooker, "Exponential backoff and jitter" (AWS Architecture Blog, 2015), and its simulator: each client reads the row and writes it unless
# another one has written since. The wait before the n-th retry is 5 ms · 2^n, 2 s at most.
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
  jitter: { path: clients.people.policy.retry.jitter, choices: [100%, 50%..100%, 0%..100%], label: share of the wait }
checks: []
metrics: [cas, completion-time]
claims:
  - { description: "Every client has written in the end.", expect: "metric(cas-ok) == 100" }
  - { description: "Most of the writes came too late.", expect: "metric(cas) > 500" }
