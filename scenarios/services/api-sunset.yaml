lightcone: 2
title: The sunset of an API version
concept: services
summary: Half of the remaining old apps upgrade every 10 s. After three such periods, removing the old API still breaks one request in eight.
keywords: [API versioning, deprecation, sunset, backward compatibility, adoption, long tail]
services:
  app:
    replicas: 64
    serviceTime: 1ms
    calls: gateway
    policy: { timeout: 1s }
    versions: { v2: { startupTime: exponential(14.427s) } }
  gateway:
    program: load-balancer
    routes:
      - { match: { caller: app.v1 }, to: old-api }
      - { match: { caller: app.v2 }, to: new-api }
  old-api: { concurrency: 10, serviceTime: 5ms }
  new-api: { concurrency: 10, serviceTime: 5ms }
clients:
  people: { calls: app, rate: 50/s, mix: { read: 100 }, policy: { timeout: 2s } }
faults:
  - { at: 0s, deploy: app, version: v2, rolling: { maxSurge: 100%, maxUnavailable: 0 } }
  - { at: 30s, reconfigure: gateway, to: { routes: [{ match: { caller: app.v2 }, to: new-api }] } }
network: { latency: 1ms }
run: { until: 80s }
params:
  sunset: { path: faults.1.at, choices: [10s, 30s, 70s], label: time of the sunset }
metrics: [unrouted-requests, availability from 30s to 33s]
predict:
  question: "Half of the apps have upgraded after 10 s. About how many still use the old API at 30 s?"
  choices: ["None", "One in eight", "One in three"]
  answer: 2
  revealAt: 33s
  explanation: "Each period halves the rest: one half, one quarter, one eighth."
claims:
  - { description: "No request fails before the sunset. Right after it, about one in eight does.", expect: "metric(availability to 29s) == 1 and metric(availability from 30s to 33s) > 0.8 and metric(availability from 30s to 33s) < 0.94" }
  - { description: "With an early sunset, about half of the requests fail at first.", with: { sunset: 10s }, expect: "metric(availability from 10s to 12s) > 0.4 and metric(availability from 10s to 12s) < 0.65" }
  - { description: "With a late sunset, fewer than 3% of the requests fail after it.", with: { sunset: 70s }, expect: "metric(availability from 70s) > 0.97" }
lesson: ./api-sunset.md
next: services/cells
view:
  result: "{unrouted-requests} requests rejected after the sunset"
  figure: { kind: time-series, title: Requests by API version, series: [throughput of old-api as Old API, throughput of new-api as New API, errors as Failed], interval: 2s }
