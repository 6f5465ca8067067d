lightcone: 2
title: Fixed-window burst
concept: overload
summary: A rate limiter allows 100 requests per second. A burst that straddles a window boundary gets 200 through.
keywords: [rate limiting, fixed window, sliding window, token bucket]
services:
  api: { concurrency: 100, serviceTime: 1ms, rateLimit: { rate: 100/s, algorithm: fixed-window } }
clients:
  robot: { calls: api, count: [bot], rate: [[0s, 5/s], [1800ms, 5/s], [1800ms, 1000/s], [2500ms, 1000/s], [2500ms, 5/s]], mix: { read: 100 }, policy: {} }
network: { latency: 500us }
run: { until: 6s }
params:
  algorithm: { path: services.api.rateLimit.algorithm, choices: [fixed-window, sliding-window, sliding-log, token-bucket], label: rate-limiting algorithm }
metrics: [requests-served from 1800ms to 2500ms, requests-throttled from 1800ms to 2500ms]
predict:
  question: "The burst will last 700 ms, and the current window ends at about 2.4 s. How many of the burst's requests does the limiter admit?"
  at: 1700ms
  choices: ["About 70", "About 100", "About 200"]
  answer: 3
  revealAt: 2500ms
  explanation: "The burst spans two windows, and each admits up to 100 requests."
claims:
  - { description: "Nearly 200 requests are admitted within 700 ms.", expect: "metric(requests-served, from=1800ms, to=2500ms) > 190" }
  - { description: "Requests are admitted again within a second after the burst.", expect: "metric(recovery-time) < 1s" }
  - { description: "A sliding log admits at most 100 requests in any second.", with: { algorithm: sliding-log }, expect: "metric(requests-served, from=1800ms, to=2500ms) <= 100" }
  - { description: "A sliding window halves the excess without storing a log.", with: { algorithm: sliding-window }, expect: "metric(requests-served, from=1800ms, to=2500ms) < 160" }
  - { description: "A token bucket admits 100 requests, plus one for each token refilled during the burst.", with: { algorithm: token-bucket }, expect: "metric(requests-served, from=1800ms, to=2500ms) > 160 and metric(requests-served, from=1800ms, to=2500ms) < 175" }
lesson: ./fixed-window-burst.md
next: overload/health-check-cascade
view:
  result: "{requests-served from 1800ms to 2500ms} admitted within 700 ms"
  from: 1.5s
  speed: 0.25
  figure:
    kind: time-series
    title: Requests admitted
    series: [goodput as Admitted]
    cumulative: true
    limits: { Limit per second: 100 }
    from: 1500ms
    to: 3s
