lightcone: 2
title: Two choices instead of one
concept: overload
summary: A balancer that sends each request to any server makes people wait. If it looks at two servers and takes the less busy one, the mean latency falls to a third.
keywords: [power of two choices, load balancing, round robin, least connections]
services:
  gateway: { program: load-balancer, calls: shop, algorithm: random }
  shop: { replicas: 10, serviceTime: exponential(50ms) }
clients:
  people: { calls: gateway, count: 10, rate: 180/s, mix: { read: 100 }, policy: {} }
network: { latency: 500us }
run: { until: 150s, record: metrics }
params:
  rule: { path: services.gateway.algorithm, choices: [random, round-robin, power-of-two-choices, least-connections], label: the balancer chooses }
metrics: [latency mean from 30s to 145s, latency p99 from 30s to 145s]
claims:
  - { description: "Any server: nine times the work itself, on average.", expect: "metric(latency mean, from=30s, to=145s) > 400ms" }
  - { description: "Each in turn: better, but still five times.", with: { rule: round-robin }, expect: "metric(latency mean, from=30s, to=145s) > 220ms and metric(latency mean, from=30s, to=145s) < 320ms" }
  - { description: "The less busy of two: three times.", with: { rule: power-of-two-choices }, expect: "metric(latency mean, from=30s, to=145s) < 170ms" }
  - { description: "The least busy of all: twice.", with: { rule: least-connections }, expect: "metric(latency mean, from=30s, to=145s) < 110ms" }
  - { description: "With ten balancers, two choices take about 200 ms.", with: { rule: power-of-two-choices, services.gateway.replicas: 10, clients.people.target: random }, expect: "metric(latency mean, from=30s, to=145s) > 180ms and metric(latency mean, from=30s, to=145s) < 220ms" }
  - { description: "With ten balancers, the least busy of all also takes about 200 ms.", with: { rule: least-connections, services.gateway.replicas: 10, clients.people.target: random }, expect: "metric(latency mean, from=30s, to=145s) > 180ms and metric(latency mean, from=30s, to=145s) < 220ms" }
lesson: ./power-of-two-choices.md
next: overload/black-hole-server
