lightcone: 2
title: Metastable failure
concept: overload
summary: The store elects a new leader within two seconds of a crash. The shop stays down, because clients now send every request three times.
keywords: [retry storm, metastable failure, failover, leader election, outage, recovery]
services:
  gateway: { program: load-balancer, calls: orders, algorithm: least-connections }
  orders: { replicas: 3, concurrency: 4, serviceTime: "lognormal(41ms, 0.5)", maxInFlight: 130, calls: store }
  store: { program: raft, nodes: 5, options: { electionTimeout: 1s..2s, heartbeatInterval: 100ms } }
clients:
  people: { calls: gateway, count: 20, rate: 150/s, from: 4s, keys: 100, mix: { read: 80, write: 20 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 10s, crash: store.leader, for: 3s }
run: { until: 30s }
params:
  load: { path: clients.people.rate, range: [50/s, 220/s], label: request rate }
  maxAttempts: { path: clients.people.policy.retry.maxAttempts, choices: [1, 2, 3], label: max attempts }
metrics: [recovered, recovery-time, wasted-work, leaderless of store from 4s, goodput from 24s]
predict:
  question: "The store will elect a new leader within two seconds. When is the shop back to normal?"
  at: 9900ms
  choices: ["As soon as there is a new leader", "Not while this load continues", "A few seconds later, when the backlog is gone"]
  answer: 2
  revealAt: 20s
  explanation: "Retries raise the load to 450 requests per second, nearly twice the capacity."
claims:
  - { description: "The store has no leader for less than two seconds.", expect: "metric(leaderless of store, from=4s) < 2s" }
  - { description: "The shop does not recover.", expect: "metric(recovered) == 0" }
  - { description: "At two thirds of the load, the shop recovers.", with: { load: 100/s }, expect: "metric(recovered) == 1" }
lesson: ./metastable-failure.md
next: overload/retry-storm-mitigations
view: { figure: { kind: time-series } }
