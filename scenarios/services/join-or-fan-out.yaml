lightcone: 2
title: Join on read or fan-out on write
concept: services
summary: A feed merges the posts of 200 accounts on every read and overloads its workers. Copying each post moves the work to the writes.
keywords: [denormalization, normalization, fan-out on write, fan-out on read, timeline, materialized view]
services:
  feed:
    concurrency: 8
    endpoints:
      # A view reads each source, and a post writes each copy.
      view: { readOnly: true, serviceTimePerItem: 1ms, repeat: 200, batch: 1000 }
      post: { serviceTimePerItem: 2ms, repeat: 1, batch: 1000 }
clients:
  people: { calls: feed, count: 10, rate: 50/s, mix: { view: 9, post: 1 }, policy: { timeout: 2s } }
network: { latency: 0 }
run: { until: 40s }
params:
  sources: { path: services.feed.endpoints.view.repeat, choices: [1, 200], label: reads per view }
  copies: { path: services.feed.endpoints.post.repeat, choices: [1, 201], label: writes per post }
  views: { path: clients.people.mix.view, choices: [1, 2, 9], label: views per post }
metrics: [availability, availability from 30s, latency min endpoint view, latency min endpoint post, utilization]
predict:
  question: "Each second, the eight workers receive 45 views and 5 posts. How does the feed cope?"
  choices: ["It keeps up, with little to spare", "Eventually, every request times out", "About one request in nine times out"]
  answer: 2
  revealAt: 25s
  explanation: "The views alone need nine workers, so the queue grows past the timeout."
claims:
  - { description: "A view takes 200 ms, and a post takes 2 ms.", expect: "metric(latency min endpoint view) == 200ms and metric(latency min endpoint post) == 2ms" }
  - { description: "At nine views per post, join on read overloads the workers, and eventually no request succeeds.", expect: "metric(utilization) > 0.98 and metric(operations-ok from 30s) == 0" }
  - { description: "With fan-out on write, a view takes 1 ms, a post takes 402 ms, and utilization is about 25%.", with: { sources: 1, copies: 201 }, expect: "metric(latency min endpoint view) == 1ms and metric(latency min endpoint post) == 402ms and metric(availability) == 1 and metric(utilization) > 0.2 and metric(utilization) < 0.3" }
  - { description: "At one view per post, fan-out on write overloads the workers.", with: { sources: 1, copies: 201, views: 1 }, expect: "metric(operations-ok from 30s) == 0" }
  - { description: "At one view per post, join on read keeps up with the load.", with: { views: 1 }, expect: "metric(availability) == 1" }
  - { description: "At two views per post, join on read keeps the workers about 80% busy.", with: { views: 2 }, expect: "metric(utilization) > 0.75 and metric(utilization) < 0.88" }
  - { description: "At two views per post, fan-out on write also keeps the workers about 80% busy.", with: { sources: 1, copies: 201, views: 2 }, expect: "metric(utilization) > 0.75 and metric(utilization) < 0.88" }
lesson: ./join-or-fan-out.md
next: services/capacity-estimation
view:
  figure:
    kind: time-series
    title: Goodput by design
    series: [goodput]
    variants:
      - { name: Join on read }
      - { name: Fan-out on write, with: { sources: 1, copies: 201 } }
