lightcone: 2
title: Pool deadlock
concept: services
summary: Each request holds one connection while it asks for a second. A brief burst takes all ten, and the service never recovers.
keywords: [connection pool, pool exhaustion, deadlock, HikariCP, nested transaction, hold and wait]
services:
  orders:
    concurrency: 50
    pools: { connections: { size: 10 } }
    endpoints:
      place:
        pool: connections
        steps:
          - db.insert
          - { pool: connections, call: db.audit }
  db: { concurrency: 100, endpoints: { insert: { serviceTime: 20ms }, audit: { serviceTime: 2ms } } }
clients:
  people: { calls: orders.place, count: 10, rate: 50/s, policy: { timeout: 2s } }
network: { latency: 500us }
faults:
  - { at: 5s, load: people, to: 1500/s, for: 100ms }
run: { until: 15s }
params:
  size: { path: services.orders.pools.connections.size, choices: [10, 20, 51], label: pool size }
  workers: { path: services.orders.concurrency, choices: [9, 50], label: workers }
checks: [no-deadlock: invalid]
metrics: [availability to 4900ms, operations-ok from 5100ms, availability]
predict:
  question: "So far, every request has succeeded. The burst is about to arrive. What happens?"
  at: 4900ms
  choices: ["The burst is served after a short delay", "No request succeeds again", "Part of the burst fails, and then the service recovers"]
  answer: 2
  revealAt: 9s
  explanation: "Ten requests take one connection each and wait for another. None can finish."
claims:
  - { description: "Every request succeeds before the burst of about 150 requests, and no request succeeds afterward.", expect: "violated(no-deadlock) and metric(availability to 4900ms) == 1 and metric(operations-ok from 5100ms) == 0 and metric(operations from 5s to 5100ms) > 120 and metric(operations from 5s to 5100ms) < 180" }
  - { description: "With nine workers, every request succeeds.", with: { workers: 9 }, expect: "check(no-deadlock) == valid and metric(availability) == 1" }
  - { description: "A pool of 20 connections also deadlocks.", with: { size: 20 }, expect: "violated(no-deadlock)" }
  - { description: "With a pool of 51 connections, every request succeeds.", with: { size: 51 }, expect: "check(no-deadlock) == valid and metric(availability) == 1" }
  - { description: "With an acquire timeout of 1 s, requests fail instead of hanging, but the service does not recover.", with: { services.orders.pools.connections.acquireTimeout: 1s }, expect: "metric(acquire-timeouts) > 0 and metric(operations-ok from 10s) == 0" }
  - { description: "With an acquire timeout of 250 ms, deadlocks still form during the backlog, but the service recovers.", with: { services.orders.pools.connections.acquireTimeout: 250ms }, expect: "metric(acquire-timeouts) > 0 and metric(availability from 10s) == 1" }
lesson: ./pool-deadlock.md
next: services/lock-without-fencing
view:
  figure:
    kind: time-series
    title: Connection pool
    series: [resource-holders of orders as In use, resource-waiters of orders as Waiting, pool-size of orders]
    interval: 100ms
