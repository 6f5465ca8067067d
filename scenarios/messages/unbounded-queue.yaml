lightcone: 2
title: A queue without a bound
concept: messages
summary: A fifth more comes in than goes out. Nothing fails, and after a minute everything is too late.
keywords: [backpressure, bounded queue, unbounded queue, latency, drop policy]
services:
  jobs: { program: queue, consumer: workers, maxLength: 1000000, prefetch: 2 }
  workers: { replicas: 4, concurrency: 1, serviceTime: constant(40ms) }
clients:
  people: { calls: jobs, count: 5, rate: 120/s, until: 60s, mix: { read: 0, write: 100 }, keys: 50 }
network: { latency: 1ms }
run: { until: 60s }
params:
  room: { path: services.jobs.maxLength, choices: [1000000, 50], label: room }
metrics: [queue-length max, queue-age max, requests-rejected, latency p99]
claims:
  - { description: "After a minute more than 1,000 jobs wait.", expect: "metric(queue-length max) > 1000" }
  - { description: "The oldest one has waited for more than nine seconds.", expect: "metric(queue-age max) > 9s" }
  - { description: "Nobody is told: every job is accepted within 2 ms.", expect: "metric(latency p99) <= 2ms" }
  - { description: "With room for 50, no job waits longer than 0.6 s.", with: { room: 50 }, expect: "metric(queue-age max) < 600ms" }
  - { description: "Instead 1,100 are refused, and their senders know.", with: { room: 50 }, expect: "metric(requests-rejected) > 1000" }
lesson: ./unbounded-queue.md
next: messages/backpressure
