lightcone: 2
title: Noisy neighbor
concept: overload
summary: Two tenants share a service. One quadruples its load, and all of the other's requests time out.
keywords: [multi-tenancy, fair queueing, rate limit, isolation]
services:
  api: { concurrency: 10, serviceTime: exponential(50ms) }
clients:
  small: { calls: api, count: 5, rate: 40/s, mix: { read: 100 }, tenant: small, policy: { timeout: 1s } }
  big: { calls: api, count: 5, rate: 100/s, mix: { read: 100 }, tenant: big, policy: { timeout: 1s } }
network: { latency: 500us }
faults:
  - { at: 10s, load: big, to: 400/s, for: 10s }
run: { until: 75s }
params:
  queueDiscipline: { path: services.api.queueDiscipline, choices: [fifo, fair], label: queue discipline }
  rateLimit: { path: services.api.rateLimit, choices: ["{ rate: 120/s, per: tenant }"], label: rate limit }
metrics: [operations-ok of small from 12s to 20s, operations-ok of big from 12s to 20s, latency p99 of small from 12s to 20s]
predict:
  question: "The big tenant is about to quadruple its load. The small tenant changes nothing. How many of the small tenant's requests succeed?"
  at: 9900ms
  choices: ["All of them", "None, after about two seconds", "About half, like the big tenant's"]
  answer: 2
  revealAt: 20s
  explanation: "Both tenants wait in the same queue, whose delay soon exceeds the timeout."
claims:
  - { description: "From two seconds into the batch job, no request from either tenant succeeds.", expect: "metric(operations-ok of small, from=12s, to=20s) == 0 and metric(operations-ok of big, from=12s, to=20s) == 0" }
  - { description: "After the batch job, the backlog takes about 40 s to drain.", expect: "metric(recovery-time) > 35s and metric(recovery-time) < 45s" }
  - { description: "With fair queueing, no request from the small tenant fails.", with: { queueDiscipline: fair }, expect: "metric(operations-fail of small) == 0" }
  - { description: "The small tenant's median latency rises from 38 ms to 46 ms.", with: { queueDiscipline: fair }, expect: "metric(latency p50 of small, to=10s) > 37.5ms and metric(latency p50 of small, from=10s, to=20s) < 46.5ms" }
  - { description: "A per-tenant rate limit protects both tenants.", with: { rateLimit: { rate: 120/s, per: tenant } }, expect: "metric(operations-fail of small) == 0 and metric(operations-ok of big, from=12s, to=20s) > 900" }
  - { description: "The burn rate alert fires at 37 s, 27 s into the incident.", expect: "metric(time-to-detect 1h) == 27s" }
lesson: ./noisy-neighbor.md
next: overload/fixed-window-burst
view:
  from: 8s
  figure:
    kind: time-series
    title: Goodput per tenant
    series: [goodput of small as Small tenant, goodput of big as Big tenant]
