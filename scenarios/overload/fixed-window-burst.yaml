lightcone: 2
title: Twice the limit passes
concept: overload
summary: A hundred requests a second are allowed. A robot that knows when the second ends gets two hundred through.
keywords: [rate limiting, fixed window, sliding window, token bucket]
services:
  api: { concurrency: 100, serviceTime: 1ms, rateLimit: { rate: 100/s, algorithm: fixed-window } }
clients:
  robot: { calls: api, count: [bot], rate: [[0s, 5/s], [1800ms, 5/s], [1800ms, 1000/s], [2500ms, 1000/s], [2500ms, 5/s]], mix: { read: 100 }, policy: {} }
network: { latency: 500us }
run: { until: 6s }
params:
  by: { path: services.api.rateLimit.algorithm, choices: [fixed-window, sliding-window, sliding-log, token-bucket], label: the limit counts by }
metrics: [requests-served from 1800ms to 2500ms, requests-throttled from 1800ms to 2500ms]
claims:
  - { description: "Within 700 ms nearly two hundred requests pass.", expect: "metric(requests-served, from=1800ms, to=2500ms) > 190" }
  - { description: "Requests pass again within a second after the burst.", expect: "metric(recovery-time) < 1s" }
  - { description: "With a log of every request at most a hundred pass in any second.", with: { by: sliding-log }, expect: "metric(requests-served, from=1800ms, to=2500ms) <= 100" }
  - { description: "An estimate from the last window halves the excess, without the log.", with: { by: sliding-window }, expect: "metric(requests-served, from=1800ms, to=2500ms) < 160" }
  - { description: "A bucket of a hundred tokens lets its hundred pass, and what has been filled up meanwhile.", with: { by: token-bucket }, expect: "metric(requests-served, from=1800ms, to=2500ms) > 160 and metric(requests-served, from=1800ms, to=2500ms) < 175" }
lesson: ./fixed-window-burst.md
next: overload/health-check-cascade
view: { from: 1.5s, speed: 0.25 }
