lightcone: 2
title: "Skipper: pods stop before their routes are removed"
concept: outages
summary: In a rolling update, each old instance (pod) exits as soon as it is idle. The proxy in front of it learns of that three seconds later, and sends it requests in the meantime.
keywords: [Skipper, Kubernetes, ingress, rolling update, graceful shutdown, preStop, connection draining]
services:
  skipper: { program: load-balancer, calls: app }
  app:
    replicas: 3
    concurrency: 16
    serviceTime: 5ms
    startupTime: 10s
    # The ingress updates its routes 3 s after a pod is deleted. The pod handles SIGTERM and exits immediately.
    discoveryDelay: 3s
    preStopDelay: 0s
    versions: { v2: {} }
clients:
  users: { calls: skipper, count: 3, rate: 60/s, mix: { read: 100 }, policy: { timeout: 5s } }
network: { latency: 500us, connections: {} }
faults:
  # The trigger.
  - { at: 5s, deploy: app, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }
run: { until: 80s }
metrics: [operations-fail, availability, ready-replicas min of app]
pair:
  sides:
    - { name: As it happened, description: A pod exits as soon as it is idle }
    - { name: With the fix, description: A pod keeps serving until its route is gone, with: &fix { services.app.preStopDelay: 20s } }
  outcomes:
    - { label: Failed requests, metric: operations-fail }
    - { label: Fewest ready pods, metric: ready-replicas min of app }
claims:
  - { description: "A third of the requests fail for 3 s after each of the three pods stops, about 180 in total.", expect: "metric(operations-fail) > 150 and metric(operations-fail) < 210 and metric(error-rate from 15s to 18s) > 30% and metric(error-rate from 19s to 24s) == 0" }
  - { description: "Kubernetes has three ready pods at all times.", expect: "metric(ready-replicas min of app) == 3" }
  - { description: "If the pods outlive their routes, the rollout completes without an error.", with: *fix, expect: "metric(availability) == 1 and metric(ready-replicas min of app.v2 from 40s) == 3" }
view:
  figure: { kind: time-series, title: Requests during a rolling update, series: [goodput, errors], interval: 1s }
