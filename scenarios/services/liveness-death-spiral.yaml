lightcone: 2
title: Liveness probe death spiral
concept: services
summary: A 40-second load spike makes busy replicas fail their liveness probes. Each restart overloads the others, long after the spike has ended.
keywords: [liveness probe, CrashLoopBackOff, Kubernetes, health check, cascading failure, restart]
services:
  gateway: { program: load-balancer, calls: shop }
  shop:
    replicas: 4
    concurrency: 2
    serviceTime: exponential(200ms)
    maxInFlight: 40
    startupTime: 20s..40s
    startupProbe: { interval: 2s, failureThreshold: 30 }
    livenessProbe: { interval: 5s, timeout: 1s }
clients:
  people: { calls: gateway, rate: 28/s, mix: { read: 100 }, policy: { timeout: 2s } }
faults:
  - { at: 30s, load: people, to: 45/s, for: 40s }
run: { until: 6min }
params:
  failures: { path: services.shop.livenessProbe.failureThreshold, choices: [3, 24], label: failures until a restart }
metrics: [restarts, availability from 2min, ready-replicas mean from 2min]
predict:
  question: "The load is about to exceed the capacity for 40 s. What happens after the spike?"
  at: 29s
  choices: ["The queues drain, and the service recovers", "Each replica restarts once, and the service recovers", "Replicas keep restarting, and most requests fail"]
  answer: 3
  revealAt: 4min
  explanation: "A replica that returns gets the load of those that are still starting, so it fails its probe again."
claims:
  - { description: "Replicas keep restarting, and most requests fail long after the spike.", expect: "metric(restarts from 2min) >= 4 and metric(availability from 2min) < 0.3" }
  - { description: "If the probe tolerates two minutes of failures, no replica restarts and the service recovers.", with: { failures: 24 }, expect: "metric(restarts) == 0 and metric(availability from 2min) > 0.98" }
lesson: ./liveness-death-spiral.md
next: services/deployment-strategies
view:
  result: "{availability from 2min} succeed from 2 min on"
  figure:
    kind: time-series
    title: Ready replicas under a liveness probe
    series: [ready-replicas of shop]
    interval: 2s
    variants:
      - { name: Restart after 3 failed probes }
      - { name: Restart after 24 failed probes, with: { failures: 24 } }
