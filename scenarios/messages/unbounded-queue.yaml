lightcone: 2
title: Unbounded queue
concept: messages
summary: Jobs arrive 20% faster than workers process them. No request fails, but after a minute the queueing delay exceeds nine seconds.
keywords: [backpressure, bounded queue, unbounded queue, latency, drop policy]
services:
  jobs: { program: queue, consumer: workers, maxLength: 1000000, prefetch: 2 }
  workers: { replicas: 4, concurrency: 1, serviceTime: constant(40ms) }
clients:
  people: { calls: jobs, count: 5, rate: 120/s, arrivals: constant, until: 60s, mix: { read: 0, write: 100 }, keys: 50 }
network: { latency: 1ms }
run: { until: 60s }
params:
  maxLength: { path: services.jobs.maxLength, choices: [1000000, 50], label: max queue length }
metrics: [queue-length max, queue-age max, requests-rejected, latency p99]
predict:
  question: "Jobs arrive 20% faster than the workers process them. What do the producers notice during the first minute?"
  choices: ["One job in six is rejected", "Nothing: every job is accepted immediately", "Submitting a job takes longer and longer"]
  answer: 2
  revealAt: 30s
  explanation: "The queue accepts every job within 2 ms. Only the wait for a worker grows."
claims:
  - { description: "After a minute, more than 1,000 jobs are queued.", expect: "metric(queue-length max) > 1000" }
  - { description: "The oldest job has waited for more than nine seconds.", expect: "metric(queue-age max) > 9s" }
  - { description: "Producers see no sign of overload: every job is accepted within 2 ms.", expect: "metric(latency p99) <= 2ms" }
  - { description: "With a maximum length of 50, no job waits longer than 0.6 s.", with: { maxLength: 50 }, expect: "metric(queue-age max) < 600ms" }
  - { description: "Instead, more than 1,100 jobs are rejected, and their producers receive an error.", with: { maxLength: 50 }, expect: "metric(requests-rejected) > 1100" }
lesson: ./unbounded-queue.md
next: messages/backpressure
view:
  result: "Jobs wait up to {queue-age max}"
  figure: { kind: time-series, title: Queueing delay, series: [message-age of jobs as Oldest job] }
