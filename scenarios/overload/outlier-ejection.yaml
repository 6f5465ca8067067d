lightcone: 2
title: Healthy servers, and nobody asks them
concept: overload
summary: Two servers are gone for less than a second. Their load balancer answers with errors for eleven.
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
  ejects: { path: services.front.passiveHealthCheck.ejectionDuration, choices: [1s, 11s], label: a failed server gets no requests for }
metrics: [recovery-time, operations-fail]
predict:
  question: "Both servers crash at 5 s, and are back 0.8 s later. When are requests answered again?"
  at: 5.8s
  choices: [At once, After about one second, After about ten seconds]
  answer: 3
  revealAt: 16s
  explanation: The balancer has noticed that both servers failed. It ejects each of them for eleven seconds, which leaves no server to call.
claims:
  - description: For ten seconds after the servers are back every request fails.
    expect: metric(operations-ok, from=6s, to=15.9s) == 0 and metric(operations-fail, from=6s, to=15.9s) > 0
  - description: Then all are answered again.
    expect: metric(operations-fail, from=16.2s, to=19s) == 0
  - description: A single server is asked again at once, for the balancer never takes out the only one.
    with: { servers: 1 }
    expect: metric(operations-fail, from=6s, to=19s) == 0
  - description: With a rest of one second it is over after one second.
    with: { ejects: 1s }
    expect: metric(operations-fail, from=6.2s, to=19s) == 0
lesson: ./outlier-ejection.md
next: overload/load-shedding
