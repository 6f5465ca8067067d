lightcone: 2
title: One bad build, five deployment strategies
concept: services
summary: A new version fails one request in five. An engineer reacts equally fast each time, but the strategy decides how many requests fail.
keywords: [canary, blue/green, rolling update, shadow traffic, recreate, rollback, deployment]
services:
  gateway: { program: load-balancer, calls: shop }
  shop:
    replicas: 10
    serviceTime: 10ms
    startupTime: 8s
    versions: { v2: { errorRate: 20% } }
clients:
  people: { calls: gateway, rate: 50/s, mix: { read: 100 }, policy: { timeout: 1s } }
faults:
  - { at: 2s, deploy: shop, version: v2, blueGreen: { scaleDownDelay: 5min } }
controllers:
  on-call:
    when: metric(server-errors of shop.v2) > 0
    interval: 5s
    delay: 25s
    do: { deploy: shop, version: v1, blueGreen: { scaleDownDelay: 0s } }
run: { until: 60s }
metrics: [operations-fail, replicas max]
predict:
  question: "The new version fails 20% of its requests, and is rolled back after half a minute. Which strategy fails the most requests?"
  at: 2s
  choices: ["Recreate", "Blue/green", "Rolling update", "Canary"]
  answer: 1
  revealAt: 55s
  explanation: "Recreate fails every request while the new replicas start, because it has already stopped the old ones."
claims:
  - { description: "With blue/green, about 300 requests fail, and twice as many replicas run.", expect: "metric(operations-fail) > 250 and metric(operations-fail) < 350 and metric(replicas max) == 20" }
  - { description: "With recreate, about 800 requests fail.", with: { "faults[0]": { at: 2s, deploy: shop, version: v2, recreate: {} } }, expect: "metric(operations-fail) > 720 and metric(operations-fail) < 900" }
  - { description: "With a rolling update of one replica at a time, about 100 requests fail.", with: { "faults[0]": { at: 2s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } } }, expect: "metric(operations-fail) > 70 and metric(operations-fail) < 140" }
  - { description: "With a 5% canary, fewer than 30 requests fail.", with: { "faults[0]": { at: 2s, deploy: shop, version: v2, canary: { steps: [5%] } } }, expect: "metric(operations-fail) > 0 and metric(operations-fail) < 30" }
  - { description: "With shadow traffic, no request fails, and the errors are still detected.", with: { "faults[0]": { at: 2s, deploy: shop, version: v2, shadow: {} } }, expect: "metric(operations-fail) == 0 and metric(rule-triggers) == 1" }
lesson: ./deployment-strategies.md
next: services/stuck-rollout
view:
  result: "{operations-fail} requests failed"
  figure:
    kind: time-series
    title: "Requests failed by one bad build, by deployment strategy"
    series: [errors]
    cumulative: true
    interval: 1s
    variants:
      - { name: Blue/green }
      - { name: Canary, with: { "faults[0]": { at: 2s, deploy: shop, version: v2, canary: { steps: [5%] } } } }
      - { name: Shadow, with: { "faults[0]": { at: 2s, deploy: shop, version: v2, shadow: {} } } }
      - { name: Rolling, with: { "faults[0]": { at: 2s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } } } }
      - { name: Recreate, with: { "faults[0]": { at: 2s, deploy: shop, version: v2, recreate: {} } } }
