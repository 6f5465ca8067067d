lightcone: 2
title: Autoscaling lag and warm pools
concept: services
summary: The load triples, and the autoscaler reacts within 15 seconds. Requests fail until the new replicas have started, unless a warm pool has started them already.
keywords: [autoscaling, warm pool, cold start, startup time, headroom, scalability, elasticity]
services:
  gateway: { program: load-balancer, calls: shop, algorithm: least-connections }
  shop:
    replicas: 4
    maxReplicas: 16
    serviceTime: 400ms
    maxInFlight: 3
    startupTime: 90s
    autoscale: { metric: request-rate, target: 1.75/s, minReplicas: 4, behavior: {} }
clients:
  people: { calls: gateway, rate: 6/s, mix: { read: 100 }, policy: { timeout: 2s } }
faults:
  - { at: 30s, load: people, to: 18/s }
run: { until: 4min }
params:
  startup: { path: services.shop.startupTime, choices: [10s, 90s], label: startup time }
metrics: [availability from 1min to 2min, availability from 3min, desired-replicas max]
predict:
  question: "The load is about to triple. The autoscaler decides every 15 s, and a replica takes 90 s to start. For how long do requests fail?"
  at: 29s
  choices: ["For about 15 s", "For almost 2 minutes", "Until the load falls again"]
  answer: 2
  revealAt: 2min
  explanation: "A decision adds no capacity. The new replicas serve only after their startup."
claims:
  - { description: "The autoscaler asks for more replicas after 15 s, but the first is ready after 105 s. Until then, over 40% of requests fail.", expect: "metric(desired-replicas min from 46s) >= 8 and metric(ready-replicas max to 134s) == 4 and metric(ready-replicas min from 136s) >= 8 and metric(availability from 30s to 135s) < 0.6 and metric(availability from 3min) > 0.99" }
  - { description: "With a warm pool, new replicas are ready after 20 s, and the failures end.", with: { services.shop.warmPool: { resumeTime: 5s } }, expect: "metric(ready-replicas min from 51s) >= 8 and metric(availability from 1min to 2min) > 0.97" }
  - { description: "A pool of two replicas is used up immediately, and over 10% of requests still fail.", with: { services.shop.warmPool: { resumeTime: 5s, minSize: 2, maxPreparedCapacity: 0 } }, expect: "metric(ready-replicas max to 134s) == 6 and metric(availability from 1min to 2min) < 0.9" }
  - { description: "With 10 replicas from the start, over 99% of requests succeed.", with: { services.shop.replicas: 10, services.shop.autoscale.minReplicas: 10 }, expect: "metric(availability) > 0.99" }
  - { description: "Scaling on CPU utilization takes several rounds, and over 10% of requests still fail after 105 s.", with: { services.shop.autoscale: { target: 70%, minReplicas: 4, behavior: {} } }, expect: "metric(desired-replicas max to 134s) <= 6 and metric(availability from 135s to 4min) < 0.9" }
lesson: ./autoscaling-lag.md
next: services/dns-failover
view:
  result: "{availability from 1min to 2min} succeed in minute 2"
  figure: { kind: time-series, title: Desired and ready replicas, series: [desired-replicas of shop as Desired by the autoscaler, ready-replicas of shop as Ready after startup], interval: 1s }
