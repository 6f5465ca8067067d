lightcone: 2
title: A broken server is fast
concept: overload
summary: One of five servers refuses everything at once. A balancer that looks for the least busy one sends it more than half of all requests.
keywords: [black hole, least connections, outlier detection, ejection, passive health check]
# A limit that lets hardly anything pass stands for a server that has lost its configuration.
services:
  gateway: { program: load-balancer, calls: shop, algorithm: least-connections }
  shop: { replicas: 5, concurrency: 10, serviceTime: exponential(50ms), nodeOptions: { shop5: { rateLimit: { rate: 1/h, burst: 1 } } } }
clients:
  people: { calls: gateway, count: 10, rate: 200/s, mix: { read: 100 }, policy: { timeout: 5s } }
network: { latency: 500us }
run: { until: 30s }
params:
  rule: { path: services.gateway.algorithm, choices: [least-connections, power-of-two-choices, round-robin], label: the balancer chooses }
  ejects: { path: services.gateway.passiveHealthCheck, choices: ["{ on: [throttled] }"], label: servers that fail are left out }
metrics: [requests-served of shop1, requests-served of shop2, requests-served of shop3, requests-served of shop4, requests-throttled of shop5, operations-ok, operations-fail]
claims:
  - { description: "More than half of all requests fail, though four of five servers are well.", expect: "metric(operations-fail) > metric(operations) * 0.5" }
  - { description: "Each in turn: a fifth fails, which is that server's share.", with: { rule: round-robin }, expect: "metric(operations-fail) > metric(operations) * 0.18 and metric(operations-fail) < metric(operations) * 0.22" }
  - { description: "If a server that fails is left out for a while, hardly anybody notices.", with: { ejects: { on: [throttled] } }, expect: "metric(operations-fail) < 20" }
lesson: ./black-hole-server.md
next: overload/thread-pool-exhaustion
view: { selected: shop5 }
