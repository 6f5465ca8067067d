lightcone: 2
title: Circuit breaker with retries
concept: overload
summary: After one outage, the circuit breaker's window is full of short-circuited retries. In a second outage, it lets 700 requests through before it opens.
keywords: [sliding window, circuit breaker, retries, opossum]
services:
  shop: { concurrency: 50, serviceTime: 20ms }
clients:
  page:
    calls: shop
    count: [web]
    rate: 20/s
    mix: { read: 100 }
    policy: { preset: opossum, timeout: 500ms, retry: { maxAttempts: 10, initialBackoff: 100ms, multiplier: 1, retryOn: [timeout, error, circuit-open] } }
network: { latency: 500us }
faults:
  - { at: 10s, pause: shop, for: 6s }
  - { at: 44s, pause: shop, for: 10s }
run: { until: 100s }
params:
  countShortCircuited: { path: clients.page.policy.circuitBreaker.compat.countShortCircuited, choices: [true, false], label: count short-circuited calls }
  retryOn: { path: clients.page.policy.retry.retryOn, choices: ["[timeout, error, circuit-open]", "[timeout, error]"], label: retry on }
metrics: [attempts from 10s to 16s, attempts from 44s to 54s]
predict:
  question: "In the first outage, the breaker opened after about 200 requests. It has just closed, and the shop hangs again. How many get through this time?"
  at: 44s
  choices: ["Fewer, because it remembers the failures", "About 200 again", "About 700"]
  answer: 3
  revealAt: 54s
  explanation: "The window is full of short-circuited calls, which hide the new failures."
claims:
  - { description: "In the second outage, about 700 requests are sent to the unresponsive shop.", expect: "metric(attempts, from=44s, to=54s) > 600" }
  - { description: "The breaker stays closed for six seconds of that outage.", expect: "metric(attempts, from=49s, to=50s) > 0 and metric(attempts, from=50s, to=54s) == 0" }
  - { description: "The page recovers when the breaker closes again.", expect: "metric(recovered) == 1" }
  - { description: "If the breaker does not count short-circuited calls, fewer than 50 requests are sent in the second outage.", with: { countShortCircuited: false }, expect: "metric(attempts, from=44s, to=54s) < 50" }
  - { description: "If the page does not retry calls that the breaker rejected, fewer than 300 requests are sent in the second outage.", with: { retryOn: [timeout, error] }, expect: "metric(attempts, from=44s, to=54s) < 300" }
lesson: ./circuit-breaker-with-retries.md
next: overload/lifo-under-overload
view:
  result: "{attempts from 44s to 54s} sent in the second outage"
  figure:
    kind: time-series
    title: Calls sent and short-circuited
    series: [offered-load of shop as Sent to the shop, rejected of page as Short-circuited, goodput]
    interval: 1s
    to: 60s
