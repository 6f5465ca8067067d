lightcone: 2
title: Health check cascade
concept: overload
summary: One of four servers pauses for five seconds. The load balancer ejects the other three as well, and keeps ejecting servers after the pause ends.
keywords: [cascading failure, health check, metastable failure, panic threshold, load balancer]
services:
  gateway: { program: load-balancer, calls: shop, algorithm: random, healthCheck: { interval: 1s, timeout: 300ms, unhealthyThreshold: 2, healthyThreshold: 2 } }
  shop: { replicas: 4, concurrency: 4, serviceTime: exponential(40ms), maxInFlight: 200 }
clients:
  people: { calls: gateway, count: 10, rate: 340/s, mix: { read: 100 }, policy: { timeout: 1s } }
network: { latency: 500us }
faults:
  - { at: 10s, pause: shop2, for: 5s }
run: { until: 60s }
params:
  healthCheckTimeout: { path: services.gateway.healthCheck.timeout, choices: [300ms, 3s], label: health check timeout }
  load: { path: clients.people.rate, range: [100/s, 380/s], label: request rate }
metrics: [recovered, recovery-time, operations-ok from 25s to 44s, operations from 25s to 44s]
predict:
  question: "One server is about to pause. Clients never retry. What does the balancer do?"
  at: 9900ms
  choices: ["It ejects healthy servers too, again and again", "It ejects that server, and restores it after the pause", "It ejects all four once, and then recovers"]
  answer: 1
  revealAt: 30s
  explanation: "Three servers cannot carry the load, so their health checks time out as well."
claims:
  - { description: "The shop does not recover, although no client retries.", expect: "metric(recovered) == 0" }
  - { description: "At 14.3 s the balancer ejects two more servers.", expect: "count(health, from=14.2s, to=14.4s) == 2" }
  - { description: "With seed 2, the cascade also starts without the pause.", with: { seed: 2, faults: [] }, expect: "count(health) > 20 and metric(availability) < 0.9" }
  - { description: "With a 3 s health check timeout, healthy servers stay in service and the shop recovers.", with: { healthCheckTimeout: 3s }, expect: "metric(recovered) == 1" }
  - { description: "At 280 requests per second, three servers are enough, and the shop recovers.", with: { load: 280/s }, expect: "count(health) == 2 and metric(recovered) == 1" }
lesson: ./health-check-cascade.md
next: overload/outlier-ejection
view: { figure: { kind: time-series, title: Servers that the balancer uses, series: [healthy-backends of gateway as In use], interval: 500ms } }
