lightcone: 2
title: Hedged requests
concept: overload
summary: "2% of lookups take 500 ms. Sending a second request after 50 ms cuts this tail for 3% more load. At peak load, hedging overloads the index."
keywords: [tail latency, hedged requests, tail at scale, speculative retry]
services:
  index: { replicas: 5, concurrency: 10, serviceTime: "mix(98% exponential(10ms), 2% 500ms)" }
clients:
  people: { calls: index, count: 10, rate: 300/s, target: random, mix: { read: 100 }, policy: { timeout: 5s } }
network: { latency: 500us }
run: { until: 15s }
params:
  hedging: { path: clients.people.policy.hedging, choices: ["{ delay: 50ms }", "{ delay: 5ms }"], label: hedging delay }
  load: { path: clients.people.rate, choices: [300/s, 2000/s], label: request rate }
metrics: [latency p50, latency p99, attempts, operations, utilization]
predict:
  question: "Hedging after 50 ms cuts the p99 latency from 500 ms to less than 80 ms. How many extra requests does it cost?"
  at: 3s
  choices: ["Less than 5% more", "About 50% more", "Twice as many"]
  answer: 1
  revealAt: 5s
  explanation: "Only lookups that take longer than 50 ms are sent twice."
claims:
  - { description: "The p99 latency is half a second.", expect: "metric(latency p99) > 490ms" }
  - { description: "With a hedge after 50 ms, the p99 latency is below 80 ms, for less than five percent more requests.", with: { hedging: { delay: 50ms } }, expect: "metric(latency p99) < 80ms and metric(attempts) < metric(operations) * 1.05" }
  - { description: "At peak load, the median latency without hedging is below 30 ms, but more than one lookup in ten takes over 50 ms.", with: { load: 2000/s }, expect: "metric(latency p50) < 30ms and metric(latency p90) > 50ms" }
  - { description: "At peak load, a hedge after 5 ms causes an outage.", with: { load: 2000/s, hedging: { delay: 5ms } }, expect: "metric(latency p50) > 1s" }
  - { description: "A hedge after 50 ms causes an outage at peak load: it doubles the requests.", with: { load: 2000/s, hedging: { delay: 50ms } }, expect: "metric(latency p50) > 1s" }
  - { description: "So does a hedge after 140 ms, the 95th percentile at peak load.", with: { load: 2000/s, hedging: { delay: 140ms } }, expect: "metric(latency p50, from=10s, to=11s) > 1s" }
lesson: ./hedged-requests.md
next: overload/power-of-two-choices
view:
  result: "p99 latency {latency p99}, median {latency p50}"
  figure:
    kind: time-series
    title: p99 latency
    series: [latency-p99]
    interval: 3s
    variants:
      - { name: No hedging }
      - { name: Hedge after 50 ms, with: { hedging: { delay: 50ms } } }
