lightcone: 2
title: Outlier ejection
concept: overload
summary: Two servers are down for less than a second. Their load balancer ejects both and returns errors for eleven seconds.
keywords: [passive health check, nginx, max_fails, fail_timeout, outlier detection, ejection, bad gateway]
services:
  front: { program: load-balancer, calls: shop, preset: nginx@1.22 }
  shop: { replicas: 2, concurrency: 20, serviceTime: 20ms }
clients:
  people: { calls: front, count: 5, rate: 50/s, mix: { read: 100 }, policy: { timeout: 1s } }
network: { latency: 1ms, connections: {} }
faults:
  - { at: 5s, crash: shop, for: 800ms }
run: { until: 20s }
params:
  servers: { path: services.shop.replicas, choices: [1, 2], label: servers }
  ejectionDuration: { path: services.front.passiveHealthCheck.ejectionDuration, choices: [1s, 11s], label: ejection duration }
metrics: [recovery-time, operations-fail]
predict:
  question: "Both servers are about to crash, and will restart 0.8 s later. How soon after the restart do requests succeed?"
  at: 4900ms
  choices: ["Immediately", "After about one second", "After about ten seconds"]
  answer: 3
  revealAt: 16s
  explanation: "One request failed at each server, so the balancer ejected both for eleven seconds."
claims:
  - description: Every request fails for ten seconds after the servers restart.
    expect: metric(operations-ok, from=6s, to=15.9s) == 0 and metric(operations-fail, from=6s, to=15.9s) > 0
  - description: After that, all requests succeed again.
    expect: metric(operations-fail, from=16.2s, to=19s) == 0
  - description: With a single server, requests succeed right after the restart, because the balancer never ejects its only server.
    with: { servers: 1 }
    expect: metric(operations-fail, from=6s, to=19s) == 0
  - description: With an ejection duration of 1 s, the outage lasts about one second.
    with: { ejectionDuration: 1s }
    expect: metric(operations-fail, from=6.2s, to=19s) == 0
lesson: ./outlier-ejection.md
next: overload/load-shedding
view: { figure: { kind: time-series, title: Goodput and errors, series: [goodput, errors] } }
