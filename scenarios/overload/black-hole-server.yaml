lightcone: 2
title: Black hole server
concept: overload
summary: One of five servers rejects every request immediately. A least-connections load balancer sends it more than half of all requests.
keywords: [least connections, black hole, outlier detection, ejection, passive health check]
# A rate limit that admits almost nothing models a server that has lost its configuration.
services:
  gateway: { program: load-balancer, calls: shop, algorithm: least-connections }
  shop: { replicas: 5, concurrency: 10, serviceTime: exponential(50ms), nodeOptions: { shop5: { rateLimit: { rate: 1/h, burst: 1 } } } }
clients:
  people: { calls: gateway, count: 10, rate: 200/s, mix: { read: 100 }, policy: { timeout: 5s } }
network: { latency: 500us }
run: { until: 30s }
params:
  algorithm: { path: services.gateway.algorithm, choices: [least-connections, power-of-two-choices, round-robin], label: load-balancing algorithm }
  passiveHealthCheck: { path: services.gateway.passiveHealthCheck, choices: ["{ on: [throttled] }"], label: passive health check }
metrics: [requests-served of shop1, requests-served of shop2, requests-served of shop3, requests-served of shop4, requests-throttled of shop5, operations-ok, operations-fail]
predict:
  question: "One of the five servers fails every request. What fraction of all requests fails?"
  choices: ["Almost none, because the balancer avoids it", "About a fifth", "More than half"]
  answer: 3
  revealAt: 5s
  explanation: "The broken server responds instantly, so it almost always has the fewest open requests."
claims:
  - { description: "More than half of all requests fail, although four of the five servers are healthy.", expect: "metric(operations-fail) > metric(operations) * 0.5" }
  - { description: "With round robin, only the broken server's share fails: one request in five.", with: { algorithm: round-robin }, expect: "metric(operations-fail) > metric(operations) * 0.18 and metric(operations-fail) < metric(operations) * 0.22" }
  - { description: "With a passive health check that ejects the broken server, fewer than 20 requests fail.", with: { passiveHealthCheck: { on: [throttled] } }, expect: "metric(operations-fail) < 20" }
lesson: ./black-hole-server.md
next: overload/thread-pool-exhaustion
view:
  result: "{operations-fail} requests fail"
  selected: shop5
  figure:
    kind: time-series
    title: Requests per server
    series: [offered-load of shop1, offered-load of shop2, offered-load of shop3, offered-load of shop4, offered-load of shop5 as shop5 (broken)]
    interval: 2s
    limits: { Even split: 40 }
