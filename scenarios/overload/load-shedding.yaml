lightcone: 2
title: Load shedding
concept: overload
summary: A service receives 50% more requests than it can serve. Its queueing policy determines whether nearly all of them time out or two in three succeed.
keywords: [CoDel, load shedding, adaptive LIFO, controlled delay, rate limit, adaptive concurrency, goodput]
services:
  shop: { concurrency: 4, serviceTime: exponential(10ms) }
clients:
  people: { calls: shop, count: 20, rate: 600/s, mix: { read: 100 }, policy: { timeout: 250ms } }
network: { latency: 1ms }
run: { until: 20s }
params:
  loadShedding: { path: services.shop.loadShedding, choices: [codel, timeout], label: load shedding }
  maxInFlight: { path: services.shop.maxInFlight, choices: [20, aimd, gradient], label: max requests in flight }
  rateLimit: { path: services.shop.rateLimit, choices: [300/s, 400/s], label: rate limit }
metrics: [goodput from 5s, latency p99 from 5s, utilization]
predict:
  question: "Which policy gives this service the highest goodput?"
  choices: ["Accept every request, as it does now", "Reject requests while 20 are queued or running", "Admit 400 requests per second, with bursts of 400"]
  answer: 2
  revealAt: 3s
  explanation: "A short queue keeps the service busy, and every admitted request finishes in time."
claims:
  - description: With an unbounded queue, no request is served in time after the first half second.
    expect: metric(operations-ok, from=500ms, to=19s) == 0
  - { description: "With a queue timeout that shortens while the queue stays nonempty, two in three requests succeed.", with: { loadShedding: timeout }, expect: "metric(goodput, from=5s, to=19s) > 380/s" }
  - { description: "CoDel with its default interval rejects too few requests for a long time.", with: { loadShedding: codel }, expect: "metric(goodput, from=5s, to=19s) < 300/s" }
  - { description: "CoDel with a shorter interval does as well as the queue timeout.", with: { loadShedding: { algorithm: codel, interval: 20ms } }, expect: "metric(goodput, from=5s, to=19s) > 380/s" }
  - { description: "A limit of 20 requests in flight lets two in three requests succeed.", with: { maxInFlight: 20 }, expect: "metric(goodput, from=5s, to=19s) > 380/s" }
  - { description: "An adaptive limit that starts at 10 lets two in three requests succeed.", with: { maxInFlight: { algorithm: gradient, initialLimit: 10, minLimit: 4 } }, expect: "metric(goodput, from=5s, to=19s) > 380/s" }
  - { description: "AIMD with its default latency threshold of 5 s admits too many requests, so none is served in time.", with: { maxInFlight: aimd }, expect: "metric(goodput, from=5s, to=19s) < 1/s" }
  - { description: "AIMD with a latency threshold of 100 ms serves two in three.", with: { maxInFlight: { algorithm: aimd, latencyThreshold: 100ms } }, expect: "metric(goodput, from=5s, to=19s) > 380/s" }
  - { description: "A rate limit below the capacity leaves the remaining capacity unused.", with: { rateLimit: 300/s }, expect: "metric(goodput, from=5s, to=19s) < 305/s" }
  - { description: "A rate limit equal to the capacity does not help: the first burst fills the queue, which does not drain.", with: { rateLimit: 400/s }, expect: "metric(goodput, from=5s, to=19s) < 1/s" }
lesson: ./load-shedding.md
next: caches/stampede
view:
  figure:
    kind: time-series
    title: Goodput by policy
    series: [goodput, capacity]
    variants:
      - { name: Accept everything }
      - { name: At most 20 in flight, with: { maxInFlight: 20 } }
      - { name: At most 400 per second, with: { rateLimit: 400/s } }
