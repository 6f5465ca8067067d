lightcone: 2
title: A strangler migration
concept: services
summary: A gateway moves one endpoint from a monolith to a new service. Mirroring exposes the new service's bug before any user meets it.
keywords: [strangler fig, monolith, microservices, API gateway, traffic splitting, request mirroring, shadow traffic]
services:
  gateway:
    program: load-balancer
    routes:
      - { match: { endpoint: order }, to: monolith, mirror: checkout }
      - { to: monolith }
  monolith:
    concurrency: 20
    endpoints:
      page: { readOnly: true, steps: [{ serviceTime: 10ms }] }
      order: [{ serviceTime: 30ms }]
  checkout:
    concurrency: 20
    errorRate: 30%
    endpoints:
      order: [{ serviceTime: 10ms }]
clients:
  shoppers: { calls: gateway.page, rate: 20/s, policy: { timeout: 1s } }
  buyers: { calls: gateway.order, rate: 100/s, policy: { timeout: 1s } }
faults:
  - at: 10s
    reconfigure: gateway
    to:
      routes:
        - { match: { endpoint: order }, to: { monolith: 90%, checkout: 10% } }
        - { to: monolith }
  - at: 20s
    reconfigure: gateway
    to:
      routes:
        - { match: { endpoint: order }, to: checkout }
        - { to: monolith }
network: { latency: 1ms }
run: { until: 30s }
params:
  bug: { path: services.checkout.errorRate, choices: [0%, 30%], label: error rate of checkout }
metrics: [availability of buyers to 9s, availability of buyers from 10s to 19s, availability of buyers from 20s, requests-failed of checkout to 9s]
predict:
  question: "The new service fails 30% of the orders that it gets. While it gets copies of all orders, how many orders fail for the buyers?"
  choices: ["About 30%", "About 15%", "None"]
  answer: 3
  revealAt: 9s
  explanation: "The monolith responds to every order. The gateway discards the responses to the copies."
claims:
  - { description: "While orders are mirrored, the new service fails more than 200 copies, and no order fails.", expect: "metric(requests-failed of checkout to 9s) > 200 and metric(availability of buyers to 9s) == 1" }
  - { description: "With 10% of the orders on the new service, about 3% of orders fail. With all of them, about 30% fail.", expect: "metric(availability of buyers from 10s to 19s) > 0.95 and metric(availability of buyers from 10s to 19s) < 0.99 and metric(availability of buyers from 20s) > 0.65 and metric(availability of buyers from 20s) < 0.75" }
  - { description: "Pages stay on the monolith, and none fails.", expect: "metric(availability of shoppers) == 1" }
  - { description: "With the bug fixed, no request fails during the migration.", with: { bug: 0% }, expect: "metric(availability) == 1" }
lesson: ./strangler-migration.md
next: services/api-sunset
view:
  result: "{availability of buyers from 20s} of orders succeed from 20 s on"
  figure: { kind: time-series, title: "Failed orders as checkout gets copies, then 10%, then all", series: [server-errors of checkout as In checkout, errors of buyers as Seen by buyers], interval: 2s }
