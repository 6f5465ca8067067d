lightcone: 2
title: A stuck rollout blinds the autoscaler
concept: services
summary: The replicas of a new version never become ready. When the load doubles, the autoscaler counts them as idle and adds nothing.
keywords: [autoscaling, rolling update, HorizontalPodAutoscaler, deployment, Kubernetes, rollback]
services:
  gateway: { program: load-balancer, calls: shop, algorithm: least-connections }
  shop:
    replicas: 10
    maxReplicas: 20
    serviceTime: 400ms
    maxInFlight: 3
    startupTime: 10s
    autoscale: { target: 70%, minReplicas: 10 }
    versions: { v2: { startupTime: 1h } }
clients:
  people: { calls: gateway, rate: 15/s, mix: { read: 100 }, policy: { timeout: 2s } }
faults:
  - { at: 20s, deploy: shop, version: v2 }
  - { at: 1min, load: people, to: 30/s }
run: { until: 4min }
params:
  startup: { path: services.shop.versions.v2.startupTime, choices: [10s, 1h], label: startup time of v2 }
metrics: [desired-replicas max, availability from 3min, cpu-utilization from 3min]
predict:
  question: "Eight old replicas serve, and five new ones are stuck. The load is about to double. What does the autoscaler do?"
  at: 59s
  choices: ["It adds replicas until the load fits", "It asks for no more replicas", "It rolls the deployment back"]
  answer: 2
  revealAt: 3min
  explanation: "Eight replicas at 100% and five at an assumed 0% average 61%, which is below the target."
claims:
  - { description: "The autoscaler still asks for 10 replicas, although the ready ones are saturated and a third of the requests fail.", expect: "metric(desired-replicas max) == 10 and metric(cpu-utilization from 3min) > 0.99 and metric(availability from 3min) < 0.72" }
  - { description: "If the new version starts, the autoscaler adds replicas and the requests succeed.", with: { startup: 10s }, expect: "metric(desired-replicas max) >= 16 and metric(availability from 3min) > 0.99" }
lesson: ./stuck-rollout.md
next: services/autoscaling-lag
view:
  result: "{desired-replicas max} replicas desired"
  figure:
    kind: time-series
    title: CPU use during a stuck rollout
    series: [cpu-utilization of shop as CPU of ready replicas, autoscaler-utilization of shop as Autoscaler's mean CPU]
    limits: { Target: 70 }
    interval: 5s
