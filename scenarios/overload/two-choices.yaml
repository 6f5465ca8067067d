lightcone: 1
title: Two choices instead of one
concept: overload
summary: A balancer that sends each request to any server makes people wait. If it looks at two servers and takes the less busy one, the mean latency falls to a third.
also: [power of two choices, load balancing, round robin, least connections]
services:
  gateway: { program: balancer, calls: shop, rule: random }
  shop: { replicas: 10, work: exponential(50ms) }
clients:
  people: { calls: gateway, nodes: 10, rate: 180/s, mix: { read: 100 }, policy: {} }
network: { latency: 500us }
run: { until: 150s, record: metrics }
params:
  rule: { path: services.gateway.rule, choices: [random, round-robin, two-choices, least-connections], label: the balancer chooses }
metrics: [latency mean from 30s to 145s, latency p99 from 30s to 145s]
claims:
  - { say: "Any server: nine times the work itself, on average.", expect: "metric(latency mean, from=30s, to=145s) > 400ms" }
  - { say: "Each in turn: better, but still five times.", with: { rule: round-robin }, expect: "metric(latency mean, from=30s, to=145s) > 220ms and metric(latency mean, from=30s, to=145s) < 320ms" }
  - { say: "The less busy of two: three times.", with: { rule: two-choices }, expect: "metric(latency mean, from=30s, to=145s) < 170ms" }
  - { say: "The least busy of all: twice.", with: { rule: least-connections }, expect: "metric(latency mean, from=30s, to=145s) < 110ms" }
  - { say: "With ten balancers, two choices take about 200 ms.", with: { rule: two-choices, services.gateway.replicas: 10, clients.people.target: random }, expect: "metric(latency mean, from=30s, to=145s) > 180ms and metric(latency mean, from=30s, to=145s) < 220ms" }
  - { say: "With ten balancers, the least busy of all also takes about 200 ms.", with: { rule: least-connections, services.gateway.replicas: 10, clients.people.target: random }, expect: "metric(latency mean, from=30s, to=145s) > 180ms and metric(latency mean, from=30s, to=145s) < 220ms" }
lesson: ./two-choices.md
next: overload/a-broken-server-is-fast
