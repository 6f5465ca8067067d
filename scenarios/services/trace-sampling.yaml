lightcone: 2
title: Trace sampling
concept: services
summary: A service keeps 1% of its traces. About a hundred requests fail, and not one of them has a trace.
keywords: [distributed tracing, head sampling, tail sampling, OpenTelemetry, observability]
services:
  shop:
    concurrency: 100
    endpoints:
      checkout:
        - call: payments
          # A failed request may store its trace, and then still fails.
          fallback: [{ call: traces.failure, probability: 1% }, { errorRate: 100% }]
        - { call: traces.success, probability: 1% }
  payments: { concurrency: 100, serviceTime: 10ms, errorRate: 4% }
  traces: { concurrency: 100, endpoints: { success: { serviceTime: 0 }, failure: { serviceTime: 0 } } }
clients:
  people: { calls: shop.checkout, count: 10, rate: 100/s, arrivals: constant, until: 25s, policy: { timeout: 1s } }
network: { latency: 1ms }
run: { until: 26s }
params:
  failures: { path: "services.shop.endpoints.checkout[0].fallback[0].probability", choices: [1%, 10%, 100%], label: sampling rate for failures }
  successes: { path: "services.shop.endpoints.checkout[1].probability", choices: [1%, 10%, 100%], label: successes traced }
metrics: [operations, server-errors of shop, server-requests of traces endpoint failure, requests of traces]
predict:
  question: "About 100 of 2,500 requests will fail. How likely is it that at least one failure has a trace?"
  at: 5s
  choices: ["About 1%", "About 63%", "More than 99%"]
  answer: 2
  revealAt: 25s
  explanation: "All 100 are missed with a probability of 0.99¹⁰⁰, or 37%. This run misses them all."
claims:
  - { description: "Of about 2,500 requests, about 100 fail. About 20 traces are stored, and none of them shows a failure.", expect: "metric(operations) > 2490 and metric(operations) < 2510 and metric(server-errors of shop) > 85 and metric(server-errors of shop) < 115 and metric(requests of traces) > 15 and metric(requests of traces) < 26 and metric(server-requests of traces endpoint failure) == 0" }
  - { description: "Tail sampling keeps every failure and stores about 5% of all traces.", with: { failures: 100% }, expect: "metric(server-requests of traces endpoint failure) == metric(server-errors of shop) and metric(requests of traces) > 0.04 * metric(operations) and metric(requests of traces) < 0.06 * metric(operations)" }
  - { description: "Head sampling at 10% stores about 250 traces and still misses most failures.", with: { failures: 10%, successes: 10% }, expect: "metric(requests of traces) > 220 and metric(requests of traces) < 280 and metric(server-requests of traces endpoint failure) > 0 and metric(server-requests of traces endpoint failure) < 0.2 * metric(server-errors of shop)" }
lesson: ./trace-sampling.md
next: services/liveness-death-spiral
view:
  result: "{requests of traces} traces show {server-requests of traces endpoint failure} of {server-errors of shop} failures"
  figure:
    kind: curve
    title: Failures and their traces
    vary: { failures: [1%, 10%, 100%] }
    metrics: [server-requests of traces endpoint failure as Failures with a trace, server-errors of shop as All failures]
