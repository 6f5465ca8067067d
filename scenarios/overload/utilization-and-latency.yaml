lightcone: 2
title: Utilization and latency
concept: overload
summary: At 50% utilization, the mean latency is twice the service time. At 95%, it is about ten times higher still.
keywords: [hockey stick, queueing theory, utilization, latency under load, M/M/1]
services:
  till: { serviceTime: exponential(10ms) }
clients:
  customers: { calls: till, count: 10, rate: 50/s, mix: { read: 100 }, policy: {} }
network: { latency: 0 }
run: { until: 200s, record: metrics }
params:
  load: { path: clients.customers.rate, range: [10/s, 120/s], label: arrival rate }
metrics: [latency mean, utilization, queue-time, service-time, latency p99]
predict:
  question: "At 50% utilization, the mean latency is 20 ms. What is it at 95%?"
  at: 10s
  choices: ["About 20 ms, because there is still spare capacity", "About 40 ms, in proportion to the load", "About 200 ms"]
  answer: 3
  revealAt: 20s
  explanation: "The mean latency is the service time divided by the idle fraction: 10 ms / 0.05."
claims:
  - { description: "At 50% utilization, the mean latency is twice the service time.", expect: "metric(latency mean) > 18ms and metric(latency mean) < 22ms" }
  - { description: "At 80% utilization, the mean latency is five times the service time.", with: { load: 80/s }, expect: "metric(latency mean) > 42ms and metric(latency mean) < 58ms" }
  - { description: "The service time is unchanged at 80%: four fifths of the latency is queueing delay.", with: { load: 80/s }, expect: "metric(service-time) < 11ms and metric(queue-time) > metric(service-time) * 3" }
  - { description: "At 95% utilization, the mean latency is more than 14 times the service time in this run (20 times in steady state).", with: { load: 95/s }, expect: "metric(latency mean) > 140ms" }
  - { description: "When the load exceeds the capacity, the queue grows without bound.", with: { load: 110/s }, expect: "metric(latency mean, from=100s, to=120s) > metric(latency mean, from=40s, to=60s) * 1.5" }
lesson: ./utilization-and-latency.md
next: overload/retry-storm
view:
  result: "Mean latency {latency mean} at {utilization} utilization"
  figure:
    kind: curve
    title: Mean latency
    vary: { load: [10/s, 30/s, 50/s, 60/s, 70/s, 80/s, 85/s, 90/s, 95/s] }
    metrics: [latency mean]
    seeds: 5
