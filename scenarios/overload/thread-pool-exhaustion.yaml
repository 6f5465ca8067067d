lightcone: 2
title: Thread pool exhaustion
concept: overload
summary: One page in twenty calls a reviews service. That service hangs, and within two seconds the site serves no pages at all.
keywords: [bulkhead, thread pool exhaustion, cascading failure, connection pool]
services:
  site: { concurrency: 20, serviceTime: 20ms, calls: [{ to: reviews, probability: 5%, policy: { timeout: 30s } }] }
  reviews: { concurrency: 10, serviceTime: 20ms }
clients:
  readers: { calls: site, count: 10, rate: 200/s, mix: { read: 100 }, policy: { timeout: 2s } }
network: { latency: 500us }
faults:
  - { at: 5s, pause: reviews, for: 15s }
run: { until: 30s }
params:
  timeout: { path: "services.site.calls[0].policy.timeout", choices: [200ms, 30s], label: timeout for reviews }
  bulkhead: { path: "services.site.calls[0].policy.bulkhead", choices: [5], label: bulkhead for reviews }
metrics: [operations-ok from 8s to 18s, operations from 8s to 18s]
predict:
  question: "Only 5% of pages need reviews, and 16 of the 20 threads are usually idle. How many pages are served while reviews hang?"
  at: 4900ms
  choices: ["None, within two seconds", "About half", "About 95%"]
  answer: 1
  revealAt: 10s
  explanation: "Ten calls per second each block a thread, so all 20 are soon taken."
claims:
  - { description: "While the reviews service is paused, no page is served.", expect: "metric(operations-ok, from=8s, to=18s) == 0" }
  - { description: "With a 200 ms timeout for reviews, 19 of 20 pages are served.", with: { timeout: 200ms }, expect: "metric(operations-ok, from=8s, to=18s) > metric(operations, from=8s, to=18s) * 0.94" }
  - { description: "A bulkhead of five concurrent calls to reviews lets the site serve 19 of 20 pages.", with: { bulkhead: 5 }, expect: "metric(operations-ok, from=8s, to=18s) > metric(operations, from=8s, to=18s) * 0.94" }
  - { description: "With non-blocking calls, which hold no thread, 19 of 20 pages are served.", with: { services.site.blocking: false }, expect: "metric(operations-ok, from=8s, to=18s) > metric(operations, from=8s, to=18s) * 0.94" }
  - { description: "No page is served from 1.5 s after the reviews service pauses until it resumes.", expect: "metric(goodput, from=6.5s, to=20s) == 0/s" }
lesson: ./thread-pool-exhaustion.md
next: overload/circuit-breaker-false-trip
view:
  result: "From 8 to 18 s: {operations-ok from 8s to 18s} of {operations from 8s to 18s} served"
  figure:
    kind: time-series
    title: Threads of the site
    series: [active of site as Busy threads, concurrency of site as Pool size]
    interval: 1s
