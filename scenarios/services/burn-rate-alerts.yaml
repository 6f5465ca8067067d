lightcone: 2
title: Burn-rate alerts
concept: services
summary: Every response becomes 40 times slower. No request fails, so an alert that only counts errors never fires.
keywords: [burn rate, SLO, error budget, alerting, observability, latency objective]
services:
  api: { concurrency: 100, serviceTime: 50ms }
clients:
  people: { calls: api, count: 5, rate: 10/s, arrivals: constant, mix: { read: 100 }, slo: { target: 99.9% }, policy: { timeout: 5s } }
network: { latency: 1ms }
faults:
  - { at: 30s, reconfigure: api, to: { serviceTime: 2s } }
run: { until: 10min }
params:
  latency: { path: clients.people.slo.latency, choices: [300ms], label: latency threshold }
  target: { path: clients.people.slo.target, choices: [99%, 99.9%], label: SLO target }
metrics: [availability, latency p50 from 30s, time-to-detect 1h, error-budget]
predict:
  question: "Responses are about to slow from 50 ms to 2 s. Clients time out after 5 s. When does the alert fire?"
  at: 29s
  choices: ["Within a minute", "Never", "After about nine minutes"]
  answer: 2
  revealAt: 10min
  explanation: "Every request still succeeds, so no error budget is spent."
claims:
  - { description: "Requests take 2 s, but all of them succeed. No error budget is spent, and the alert does not fire.", expect: "metric(latency p50 from 30s) > 2s and metric(availability) == 1 and metric(error-budget) == 0 and metric(time-to-detect 1h) == none" }
  - { description: "With a latency threshold, the alert fires after about 54 s, and the run spends about 22% of the monthly budget.", with: { latency: 300ms }, expect: "metric(time-to-detect 1h) > 53s and metric(time-to-detect 1h) < 55s and metric(error-budget) > 0.21 and metric(error-budget) < 0.23" }
  - { description: "With a latency threshold and a target of 99%, the alert fires after almost nine minutes.", with: { latency: 300ms, target: 99% }, expect: "metric(time-to-detect 1h) > 510s and metric(time-to-detect 1h) < 540s" }
lesson: ./burn-rate-alerts.md
next: services/trace-sampling
view:
  result: "Latency {latency p50 from 30s}, time to alert: {time-to-detect 1h}"
  figure:
    kind: time-series
    title: Error budget burn rate
    series: [burn-rate]
    limits: { Alert threshold: 14.4 }
    variants:
      - { name: Only errors count }
      - { name: Slow responses count, with: { latency: 300ms } }
