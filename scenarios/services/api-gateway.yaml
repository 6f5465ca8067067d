lightcone: 2
title: One gateway for every route
concept: services
summary: A crawler floods the search route. The gateway's rate limit protects the services, but it also rejects most checkouts.
keywords: [API gateway, edge proxy, routing, rate limit, shared fate, single point of failure]
services:
  gateway:
    program: load-balancer
    rateLimit: 150/s
    routes:
      - { match: { endpoint: find }, to: search }
      - { match: { endpoint: pay }, to: checkout }
  search: { concurrency: 4, endpoints: { find: { serviceTime: 20ms } } }
  checkout: { concurrency: 4, endpoints: { pay: { serviceTime: 40ms } } }
clients:
  buyers: { calls: gateway.pay, rate: 30/s, count: 1, policy: { timeout: 1s } }
  crawler: { calls: gateway.find, rate: 30/s, count: 1, policy: { timeout: 1s } }
faults:
  - { at: 5s, load: crawler, to: 600/s, for: 8s }
run: { until: 18s }
metrics: [availability of buyers from 7s to 13s, utilization of checkout from 7s to 13s]
predict:
  question: "The crawler is about to send 20 times as many searches. Checkout is a separate service. How many checkouts succeed?"
  at: 4900ms
  choices: ["All of them", "About a quarter", "None"]
  answer: 2
  revealAt: 13s
  explanation: "Both routes draw on one limit, which admits 150 of 630 requests per second."
claims:
  - { description: "During the flood, about a quarter of the checkouts succeed, and the checkout service is almost idle.", expect: "metric(availability of buyers from 7s to 13s) > 18% and metric(availability of buyers from 7s to 13s) < 32% and metric(utilization of checkout from 7s to 13s) < 12%" }
  - { description: "With a limit for each tenant, every checkout succeeds.", with: { services.gateway.rateLimit: { rate: 150/s, per: tenant } }, expect: "metric(availability of buyers) == 100% and metric(operations-ok of crawler from 7s to 13s) > 800" }
  - { description: "With a limit that is never reached, every checkout succeeds, but searches time out until the end.", with: { services.gateway.rateLimit: 10000/s }, expect: "metric(availability of buyers) == 100% and metric(operations-ok of crawler from 8s) == 0" }
lesson: ./api-gateway.md
next: services/sidecar
view:
  result: "{availability of buyers from 7s to 13s} of checkouts succeed"
  figure:
    kind: time-series
    title: Checkouts that succeed
    series: [availability of buyers]
    interval: 1s
    variants:
      - { name: One limit for all }
      - { name: A limit for each tenant, with: { services.gateway.rateLimit: { rate: 150/s, per: tenant } } }
