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
  people: { calls: app, rate: 160/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 2s } }
faults:
  - { at: 10s, deploy: app, version: v2, rolling: { maxSurge: 100%, maxUnavailable: 0 } }
  - { at: 40s, reconfigure: gateway, to: { routes: [{ match: { caller: app.v2 }, to: new-api }] } }
network: { latency: 1ms }
run: { until: 90s }
# With this seed, the counts are close to their averages.
seed: 8
params:
  sunset: { path: faults.1.at, choices: [20s, 40s, 80s], label: time of the sunset }
metrics: [unrouted-requests, availability from 40s to 43s]
predict:
  question: "Half of the apps upgrade within 10 s of the release. About how many still use the old API after 30 s?"
  choices: ["None", "One in eight", "One in three"]
  answer: 2
  revealAt: 42s
  explanation: "Each period halves the rest: one half, one quarter, one eighth. A single run varies around these averages."
claims:
  - { description: "No request fails before the sunset. Right after it, about one in eight does.", expect: "metric(availability to 39s) == 1 and metric(availability from 40s to 43s) > 0.8 and metric(availability from 40s to 43s) < 0.94" }
  - { description: "With an early sunset, about half of the requests fail at first.", with: { sunset: 20s }, expect: "metric(availability from 20s to 22s) > 0.4 and metric(availability from 20s to 22s) < 0.65" }
  - { description: "With a late sunset, fewer than 3% of the requests fail after it.", with: { sunset: 80s }, expect: "metric(availability from 80s) > 0.97" }
lesson: ./api-sunset.md
next: services/cells
view:
  result: "{unrouted-requests} requests rejected after the sunset"
  figure: { kind: time-series, title: Requests as apps upgrade and the old API is removed, series: [throughput of old-api as Old API, throughput of new-api as New API, errors as Rejected old apps], interval: 2s }
