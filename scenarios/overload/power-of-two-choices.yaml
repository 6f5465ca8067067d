lightcone: 2
title: Power of two choices
concept: overload
summary: Random load balancing builds long queues. Sampling two servers and picking the less busy one cuts the mean latency to a third.
keywords: [load balancing, power of two choices, round robin, least connections]
services:
  gateway: { program: load-balancer, calls: shop, algorithm: random }
  shop: { replicas: 10, serviceTime: exponential(50ms) }
clients:
  people: { calls: gateway, count: 10, rate: 180/s, mix: { read: 100 }, policy: {} }
network: { latency: 500us }
run: { until: 150s, record: metrics }
params:
  algorithm: { path: services.gateway.algorithm, choices: [random, round-robin, power-of-two-choices, least-connections], label: load-balancing algorithm }
metrics: [latency mean from 30s to 145s, latency p99 from 30s to 145s]
predict:
  question: "Suppose that the balancer samples two random servers and picks the less busy one. How does the mean latency change?"
  at: 10s
  choices: ["It falls by about a tenth", "It falls to about a third", "It does not change, because the load is the same"]
  answer: 2
  revealAt: 30s
  explanation: "A long queue grows only if both sampled servers have long queues."
claims:
  - { description: "With random selection, the mean latency is nine times the service time.", expect: "metric(latency mean, from=30s, to=145s) > 400ms" }
  - { description: "With round robin, the mean latency is five times the service time.", with: { algorithm: round-robin }, expect: "metric(latency mean, from=30s, to=145s) > 220ms and metric(latency mean, from=30s, to=145s) < 320ms" }
  - { description: "With two choices, the mean latency is about three times the service time.", with: { algorithm: power-of-two-choices }, expect: "metric(latency mean, from=30s, to=145s) < 170ms" }
  - { description: "With least connections, the mean latency is about twice the service time.", with: { algorithm: least-connections }, expect: "metric(latency mean, from=30s, to=145s) < 110ms" }
  - { description: "With ten balancers and two choices, the mean latency is about 200 ms.", with: { algorithm: power-of-two-choices, services.gateway.replicas: 10, clients.people.target: random }, expect: "metric(latency mean, from=30s, to=145s) > 180ms and metric(latency mean, from=30s, to=145s) < 220ms" }
  - { description: "With ten balancers and least connections, the mean latency is about 200 ms.", with: { algorithm: least-connections, services.gateway.replicas: 10, clients.people.target: random }, expect: "metric(latency mean, from=30s, to=145s) > 180ms and metric(latency mean, from=30s, to=145s) < 220ms" }
lesson: ./power-of-two-choices.md
next: overload/black-hole-server
view:
  result: "Mean latency {latency mean from 30s to 145s}"
  figure:
    kind: time-series
    title: Longest queue among the ten servers
    series: [longest-queue of shop]
    interval: 2s
    to: 60s
    variants:
      - { name: Random }
      - { name: Round robin, with: { algorithm: round-robin } }
      - { name: Two choices, with: { algorithm: power-of-two-choices } }
      - { name: Least connections, with: { algorithm: least-connections } }
