lightcone: 2
title: Availability along a chain
concept: services
summary: A checkout needs five services that each succeed 98% of the time. About one checkout in ten fails.
keywords: [serial availability, microservices, monolith, dependencies, nines, compound availability]
services:
  shop:
    concurrency: 100
    policy: { retry: { maxAttempts: 1 } }
    endpoints:
      checkout: { readOnly: true, steps: [accounts, cart, prices, stock, tax] }
  accounts: { concurrency: 10, serviceTime: 2ms, errorRate: 2% }
  cart: { concurrency: 10, serviceTime: 2ms, errorRate: 2% }
  prices: { concurrency: 10, serviceTime: 2ms, errorRate: 2% }
  stock: { concurrency: 10, serviceTime: 2ms, errorRate: 2% }
  tax: { concurrency: 10, serviceTime: 2ms, errorRate: 2% }
clients:
  people: { calls: shop.checkout, count: 10, rate: 50/s, policy: { timeout: 1s } }
network: { latency: 1ms }
run: { until: 30s }
params:
  attempts: { path: services.shop.policy.retry.maxAttempts, choices: [1, 2], label: attempts per call }
  tax: { path: services.tax.errorRate, choices: [0%, 2%, 100%], label: error rate of tax }
metrics: [availability, operations, call-error-rate edge shop->tax]
predict:
  question: "Each of the five services succeeds 98% of the time. How many checkouts succeed?"
  choices: ["About 98%", "About 90%", "About 95%"]
  answer: 2
  revealAt: 15s
  explanation: "All five calls must succeed, and 0.98 to the fifth power is 90.4%."
claims:
  - { description: "About 90% of checkouts succeed.", expect: "metric(availability) > 0.88 and metric(availability) < 0.92" }
  - { description: "With two attempts per call, more than 99.5% of checkouts succeed.", with: { attempts: 2 }, expect: "metric(availability) > 0.995" }
  - { description: "With a perfect tax service, only about 2% more checkouts succeed.", with: { tax: 0% }, expect: "metric(availability) > 0.905 and metric(availability) < 0.935" }
  - { description: "If the tax service is down, no checkout succeeds, even with retries.", with: { attempts: 2, tax: 100%, run.until: 15s }, expect: "metric(operations-ok) == 0" }
lesson: ./availability-chain.md
next: services/graceful-degradation
view:
  figure:
    kind: time-series
    title: Errors so far
    series:
      - errors as Checkout page
      - server-errors of accounts as accounts
      - server-errors of cart as cart
      - server-errors of prices as prices
      - server-errors of tax as tax
      - server-errors of stock as stock
    cumulative: true
    interval: 1s
