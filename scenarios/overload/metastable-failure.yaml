lightcone: 2
title: A store loses its leader, and the shop does not come back
concept: overload
summary: The store has a new leader within two seconds. The shop stays down, because every customer asks three times.
keywords: [retry storm, metastable failure, failover, leader election, outage, comes back]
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
  load: { path: clients.people.rate, range: [50/s, 220/s], label: requests }
  attempts: { path: clients.people.policy.retry.maxAttempts, choices: [1, 2, 3], label: attempts of each request }
metrics: [recovered, recovery-time, wasted-work, leaderless of store from 4s, goodput from 24s]
claims:
  - { description: "The store is without a leader for less than two seconds.", expect: "metric(leaderless of store, from=4s) < 2s" }
  - { description: "The shop does not come back.", expect: "metric(recovered) == 0" }
  - { description: "With two thirds of the load it comes back.", with: { load: 100/s }, expect: "metric(recovered) == 1" }
lesson: ./metastable-failure.md
next: overload/retry-storm-mitigations
