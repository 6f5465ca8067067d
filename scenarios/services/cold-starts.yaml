lightcone: 2
title: Cold starts
concept: services
summary: A function shuts down when it is idle. When the traffic falls at night, requests become slower.
keywords: [cold start, serverless, function as a service, scale to zero, keep warm, AWS Lambda]
services:
  function: { concurrency: 10, serviceTime: 50ms, coldStart: 2s, idleTimeout: 10s }
clients:
  people: { calls: function, rate: 1/s, mix: { read: 100 }, policy: { timeout: 10s } }
network: { latency: 1ms }
faults:
  - { at: 10min, load: people, to: 6/min }
run: { until: 40min }
metrics: [latency mean to 10min, latency mean from 10min]
predict:
  question: "The traffic is about to fall from 60 requests per minute to six. What happens to the mean latency?"
  at: 590s
  choices: ["It falls", "It stays the same", "It rises more than tenfold"]
  answer: 3
  revealAt: 30min
  explanation: "Now about a third of the gaps between requests exceed 10 s, and the request after such a gap waits for a cold start."
claims:
  - { description: "The mean latency rises from under 60 ms to over 550 ms.", expect: "metric(latency mean to 10min) < 60ms and metric(latency mean from 10min) > 550ms and metric(latency mean from 10min) < 950ms" }
  - { description: "The median request does not wait for a cold start.", expect: "metric(latency p50 from 10min) < 53ms and metric(latency p90 from 10min) > 2s" }
  - { description: "With an idle timeout of 2 minutes, no request at night waits for a cold start.", with: { services.function.idleTimeout: 2min }, expect: "metric(latency max from 10min) < 53ms" }
  - { description: "With a cold start of 200 ms, the mean latency is under 150 ms.", with: { services.function.coldStart: 200ms }, expect: "metric(latency mean from 10min) < 150ms" }
lesson: ./cold-starts.md
next: services/eight-fallacies
view:
  result: "Mean latency at night: {latency mean from 10min}"
  figure:
    kind: time-series
    title: Mean latency
    series: [latency-mean]
    interval: 5min
    variants:
      - { name: Idle timeout 10 s }
      - { name: Idle timeout 2 min, with: { services.function.idleTimeout: 2min } }
