lightcone: 2
title: A bad setting, one zone at a time
concept: services
summary: A new setting makes every request fail. Applied to one zone first, it reaches a quarter of the requests before a guard reverts it.
keywords: [staged configuration, configuration push, bake time, rollback, blast radius]
services:
  gateway: { program: load-balancer, calls: shop }
  shop: { replicas: 8, zones: [a, b, c, d], serviceTime: 10ms }
clients:
  people: { calls: gateway, rate: 40/s, mix: { read: 100 }, policy: { timeout: 1s } }
controllers:
  push:
    at: 10s
    do:
      - { reconfigure: zone.a, to: { errorRate: 100% } }
      - { wait: 30s }
      - { reconfigure: [zone.b, zone.c, zone.d], to: { errorRate: 100% } }
  guard:
    when: metric(availability) < 95%
    interval: 5s
    delay: 15s
    do:
      - { admin: push, command: disable }
      - { reconfigure: shop, to: { errorRate: 0% } }
run: { until: 60s }
metrics: [operations-fail, availability from 10s to 30s]
predict:
  question: "The setting has reached one of four zones, and the guard will revert it at 30 s. How many requests fail until then?"
  at: 10s
  choices: ["None, because three zones are healthy", "About a quarter", "All of them"]
  answer: 2
  revealAt: 45s
  explanation: "The gateway keeps sending a quarter of the requests to the zone that has the setting."
claims:
  - { description: "With 30 s between the stages, a quarter of the requests fail for 20 s.", expect: "metric(availability from 10s to 30s) > 0.73 and metric(availability from 10s to 30s) < 0.77 and metric(availability from 30.1s) == 1" }
  - { description: "Without a wait, every request fails for 20 s.", with: { "controllers.push.do[1].wait": 1ms }, expect: "metric(availability from 10.1s to 29.9s) == 0" }
  - { description: "With 10 s between the stages, the setting reaches every zone before the guard reverts it.", with: { "controllers.push.do[1].wait": 10s }, expect: "metric(availability from 20.1s to 29.9s) == 0 and metric(availability from 30.1s) == 1" }
lesson: ./staged-configuration.md
next: services/hot-shard
view:
  result: "{operations-fail} requests failed"
  figure:
    kind: time-series
    title: Requests failed by one bad setting
    series: [errors]
    cumulative: true
    interval: 1s
    variants:
      - { name: All zones at once, with: { "controllers.push.do[1].wait": 1ms } }
      - { name: One zone first }
