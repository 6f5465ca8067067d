lightcone: 2
title: Thundering herd
concept: overload
summary: Four hundred fans request a ticket at the same time. All rejected requests are retried exactly one second later, so they collide again.
keywords: [jitter, thundering herd, exponential backoff, synchronized retries]
services:
  tickets: { concurrency: 5, serviceTime: 20ms, maxInFlight: 25 }
clients:
  fans:
    calls: tickets
    count: 20
    rate: 4000/s
    from: 1s
    until: 1100ms
    mix: { read: 100 }
    policy: { retry: { maxAttempts: 20, initialBackoff: 1s, multiplier: 1, jitter: 100% } }
network: { latency: 500us }
run: { until: 30s }
params:
  jitter: { path: clients.fans.policy.retry.jitter, choices: [100%, 0%..100%, 0%..200%], label: backoff jitter }
  multiplier: { path: clients.fans.policy.retry.multiplier, choices: [1, 2], label: backoff multiplier }
metrics: [operations-ok, latency p50, latency max, requests-rejected]
predict:
  question: "The service could sell all 400 tickets in less than two seconds. How long does the last fan wait?"
  at: 900ms
  choices: ["About two seconds", "About four seconds", "More than ten seconds"]
  answer: 3
  revealAt: 13s
  explanation: "The retries arrive in bursts, and the service is idle between them."
claims:
  - { description: "No request fails, but the last fan waits more than ten seconds for a ticket, although the service needs only two seconds for all of them.", expect: "metric(operations-fail) == 0 and metric(latency max) > 10s" }
  - { description: "With a random backoff of up to two seconds, the last fan waits about two seconds.", with: { jitter: 0%..200% }, expect: "metric(operations-fail) == 0 and metric(latency max) < 2500ms" }
  - { description: "Exponential backoff without jitter is worse: the retries stay synchronized and arrive later. Half of the fans still wait when the run ends.", with: { multiplier: 2 }, expect: "metric(operations-ok, from=0s, to=3s) > 100 and metric(latency max) > 15s" }
  - { description: "With this jitter, the service is about 80% utilized during the sale.", with: { jitter: 0%..200% }, expect: "metric(utilization, from=1s, to=3s) > 0.75 and metric(utilization, from=1s, to=3s) < 0.85" }
lesson: ./thundering-herd.md
next: overload/hedged-requests
view:
  result: "{operations-ok} tickets sold in {latency max}"
  figure:
    kind: time-series
    title: Offered load and goodput
    series: [offered-load, goodput]
    interval: 100ms
    to: 20s
