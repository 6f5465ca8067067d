lightcone: 2
title: Deadline propagation
concept: overload
summary: The stock service pauses for four seconds. It then spends about ten more on requests whose clients have already timed out.
keywords: [gRPC deadline, deadline propagation, wasted work, cascading failure]
services:
  site: { concurrency: 1000, serviceTime: 1ms, calls: orders, policy: { propagateDeadline: false } }
  orders: { concurrency: 1000, serviceTime: 5ms, calls: stock, policy: { propagateDeadline: false } }
  stock: { concurrency: 5, serviceTime: 40ms }
clients:
  people: { calls: site, count: 10, rate: 100/s, mix: { read: 100 }, policy: { deadline: 1s, propagateDeadline: true } }
network: { latency: 500us }
faults:
  - { at: 5s, pause: stock, for: 4s }
run: { until: 30s }
params:
  site: { path: services.site.policy.propagateDeadline, choices: [false, true], label: site propagates deadlines }
  orders: { path: services.orders.policy.propagateDeadline, choices: [false, true], label: orders propagates deadlines }
metrics: [recovered, recovery-time, operations-ok from 5s]
predict:
  question: "The stock service is about to resume with about 400 requests in its queue. When do clients get responses in time again?"
  at: 8900ms
  choices: ["Immediately", "After about three seconds", "After about ten seconds"]
  answer: 3
  revealAt: 22s
  explanation: "New requests wait behind the backlog, which shrinks by only 25 per second. Full recovery takes four more seconds."
claims:
  - { description: "About 400 requests are queued when the stock service resumes, and none of them succeeds.", expect: "metric(queue-length max of stock, to=9s) > 360 and metric(queue-length max of stock, to=9s) < 440 and metric(goodput, from=5.1s, to=10.1s) == 0/s" }
  - { description: "Without deadline propagation, recovery takes more than eight seconds.", expect: "metric(recovery-time) > 8s" }
  - { description: "If every service propagates the deadline, every request sent from 9.5 s on succeeds, and latency is normal within four seconds after the pause.", with: { site: true, orders: true }, expect: "metric(availability from 9500ms) == 1 and metric(recovery-time) < 4s" }
  - { description: "The stock service drops about 300 expired requests when it resumes, and requests succeed again within 100 ms.", with: { site: true, orders: true }, expect: "metric(requests-expired of stock, from=8.9s, to=9.1s) > 270 and metric(requests-expired of stock, from=8.9s, to=9.1s) < 330 and metric(goodput, from=5.1s, to=9s) == 0/s and metric(goodput, from=9s, to=9.1s) > 0/s" }
  - { description: "If even one service does not propagate the deadline, the benefit is lost.", with: { site: true }, expect: "metric(recovery-time) > 8s" }
lesson: ./deadline-propagation.md
next: overload/noisy-neighbor
view:
  figure:
    kind: time-series
    title: Throughput and goodput
    series: [throughput of stock as Work done by stock, goodput]
