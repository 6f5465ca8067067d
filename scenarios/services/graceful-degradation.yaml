lightcone: 2
title: Graceful degradation
concept: services
summary: The recommendations service hangs, and every product page fails, although the page is useful without recommendations.
keywords: [fallback, soft dependency, optional call, degraded response, partial failure]
services:
  site:
    concurrency: 200
    endpoints:
      page:
        readOnly: true
        steps:
          - catalog
          - { call: recommendations, optional: false, policy: { timeout: 1s } }
  catalog: { concurrency: 10, serviceTime: 10ms }
  recommendations: { concurrency: 100, serviceTime: 20ms }
clients:
  people: { calls: site.page, count: 10, rate: 50/s, policy: { timeout: 2s } }
network: { latency: 1ms }
faults:
  - { at: 5s, pause: recommendations, for: 10s }
run: { until: 25s }
params:
  optional: { path: "services.site.endpoints.page.steps[1].optional", choices: [false, true], label: recommendations are optional }
  timeout: { path: "services.site.endpoints.page.steps[1].policy.timeout", choices: [100ms, 1s], label: timeout for recommendations }
metrics: [availability from 5s to 13s, degraded-rate from 5s to 13s, latency p50 to 4s, latency p50 from 5s to 13s]
predict:
  question: "Recommendations are about to hang. The catalog stays healthy, and the site has plenty of workers. What do users get?"
  at: 4900ms
  choices: ["An error instead of the page", "The page without recommendations, as fast as usual", "The page without recommendations, after a second"]
  answer: 1
  revealAt: 8s
  explanation: "The site treats every call as required, so one timeout fails the whole page."
claims:
  - { description: "A page normally takes 36 ms. While the recommendations service hangs, no page is served.", expect: "metric(latency p50 to 4s) == 36ms and metric(operations-ok from 5s to 13s) == 0" }
  - { description: "If the call is optional, every page is served during the outage, but it lacks recommendations and takes about 1 s.", with: { optional: true }, expect: "metric(availability from 5s to 13s) == 1 and metric(degraded-rate from 5s to 13s) == 1 and metric(latency p50 from 5s to 13s) > 1s and metric(latency p50 from 5s to 13s) < 1050ms" }
  - { description: "If the call is optional and has a 100 ms timeout, a degraded page takes 114 ms.", with: { optional: true, timeout: 100ms }, expect: "metric(availability from 5s to 13s) == 1 and metric(latency p50 from 5s to 13s) == 114ms" }
  - { description: "If the call is still required, every page fails during the outage even with a 100 ms timeout.", with: { timeout: 100ms }, expect: "metric(operations-ok from 5s to 13s) == 0" }
lesson: ./graceful-degradation.md
next: services/retry-amplification
view:
  result: "Pages in the outage: {latency p50 from 5s to 13s}"
  figure: { kind: time-series, title: Goodput and errors, series: [goodput as Pages served, errors] }
