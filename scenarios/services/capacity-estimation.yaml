lightcone: 2
title: Capacity estimation
concept: services
summary: A service needs five workers on average and gets six. More than half of its requests still wait in the queue.
keywords: [capacity planning, Erlang C, headroom, back of the envelope, Little's law, M/M/c]
services:
  api: { concurrency: 6, serviceTime: exponential(50ms) }
clients:
  people: { calls: api, count: 10, rate: 100/s, mix: { read: 100 }, policy: { timeout: 5s } }
network: { latency: 0 }
run: { until: 75s }
params:
  workers: { path: services.api.concurrency, choices: [6, 8, 9, 10, 64], label: workers }
  rate: { path: clients.people.rate, choices: [100/s, 1000/s], label: request rate }
metrics: [requests, requests-queued, utilization, latency p99]
predict:
  question: "Five workers are busy on average, and the service has six. How many requests have to wait for a worker?"
  choices: ["More than half", "About one in six", "Fewer than one in twenty"]
  answer: 1
  revealAt: 8s
  explanation: "Requests arrive in random bursts, so all six workers are often busy at once."
claims:
  - { description: "Five of six workers are busy on average, and about 53% of requests wait.", expect: "metric(utilization) > 0.79 and metric(utilization) < 0.87 and metric(requests-queued) > 0.52 * metric(requests) and metric(requests-queued) < 0.545 * metric(requests)" }
  - { description: "With eight workers, about 15% of requests wait.", with: { workers: 8 }, expect: "metric(requests-queued) > 0.145 * metric(requests) and metric(requests-queued) < 0.16 * metric(requests)" }
  - { description: "With ten workers, about 4% of requests wait, and half of the workers are idle on average.", with: { workers: 10 }, expect: "metric(requests-queued) > 0.035 * metric(requests) and metric(requests-queued) < 0.045 * metric(requests) and metric(utilization) > 0.47 and metric(utilization) < 0.53" }
  - { description: "With ten times the load and 64 workers, fewer than 5% of requests wait, and utilization averages more than 75% over the run.", with: { workers: 64, rate: 1000/s, run.until: 8s, view.figure.vary.workers: [52, 56, 60, 64, 70] }, expect: "metric(requests-queued) < 0.05 * metric(requests) and metric(utilization) > 0.75" }
lesson: ./capacity-estimation.md
next: services/availability-chain
view:
  result: "{requests-queued} of {requests} requests wait"
  figure:
    kind: curve
    title: Mean queueing delay
    vary: { workers: [6, 7, 8, 9, 10, 12] }
    metrics: [queue-time]
    seeds: 3
