lightcone: 2
title: Cells limit the blast radius
concept: services
summary: One tenant floods a service. If each tenant is routed to one of four cells, three quarters of the others notice nothing.
keywords: [cell-based architecture, blast radius, fault isolation, noisy neighbor, tenant routing, bulkhead]
services:
  router:
    program: load-balancer
    routes: [{ to: [cell-a, cell-b, cell-c, cell-d], hashBy: tenant }]
  cell-a: { concurrency: 4, serviceTime: 100ms, maxInFlight: 8 }
  cell-b: { concurrency: 4, serviceTime: 100ms, maxInFlight: 8 }
  cell-c: { concurrency: 4, serviceTime: 100ms, maxInFlight: 8 }
  cell-d: { concurrency: 4, serviceTime: 100ms, maxInFlight: 8 }
clients:
  tenants: { calls: router, count: 200, rate: 60/s, keys: 1000, mix: { read: 100 }, policy: { timeout: 1s } }
  flooder: { calls: router, count: 1, rate: 1/s, keys: 1000, mix: { read: 100 }, policy: { timeout: 1s } }
faults:
  - { at: 5s, load: flooder, to: 500/s, for: 10s }
network: { latency: 1ms }
run: { until: 20s }
params:
  placement: { path: services.router.routes.0.hashBy, choices: [tenant, key], label: route by }
metrics: [availability of tenants from 6s to 14s]
predict:
  question: "One tenant is about to send three times what all four cells can serve. How many requests of the other tenants succeed?"
  at: 4s
  choices: ["About a quarter", "About three quarters", "All"]
  answer: 2
  revealAt: 11s
  explanation: "The flood reaches one cell. The tenants of the other three share nothing with it except the router."
claims:
  - { description: "With each tenant in one cell, about 75% of the other tenants' requests succeed during the flood.", expect: "metric(availability of tenants from 6s to 14s) > 0.7 and metric(availability of tenants from 6s to 14s) < 0.85" }
  - { description: "If every tenant uses all cells, fewer than 35% succeed.", with: { placement: key }, expect: "metric(availability of tenants from 6s to 14s) < 0.35" }
lesson: ./cells.md
next: services/api-gateway
view:
  result: "Others, 6–14 s: {availability of tenants from 6s to 14s} succeed"
  figure:
    kind: time-series
    title: Successful requests of the other tenants
    series: [availability of tenants]
    interval: 1s
    variants:
      - { name: No isolation, with: { placement: key } }
      - { name: Isolated cells }
