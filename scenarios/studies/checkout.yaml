lightcone: 2
title: Monolith or services for a checkout
concept: services
summary: A monolith is faster and cheaper, and a bulkhead shields it from a slow payment provider. Only separate services keep the catalog available when the checkout crashes.
keywords: [monolith or microservices, fault isolation, bulkhead, trade-off study]
prices: { replicaHour: { provider: 0, default: 0.10 } }
services:
  shop:
    replicas: 2
    concurrency: 8
    policy: { timeout: 2s }
    endpoints:
      browse: { serviceTime: exponential(5ms), readOnly: true }
      checkout: [{ serviceTime: exponential(10ms) }, provider]
  provider: { concurrency: 1000, serviceTime: "lognormal(40ms, 0.3)" }
clients:
  users: { calls: shop, rate: 150/s, mix: { browse: 80, checkout: 20 }, target: random, policy: { timeout: 1s } }
network: { latency: "lognormal(1ms, 0.3)" }
run: { until: 20s }
params:
  rate: { path: clients.users.rate, range: [50/s, 600/s], label: load }
metrics: [latency mean endpoint browse, latency mean endpoint checkout, cost]
claims:
  - { description: "Two replicas cost 146 per month.", expect: "metric(cost) > 145.99 and metric(cost) < 146.01" }
study:
  decision: services
  question: Should the catalog and the checkout be separate services?
  candidates:
    monolith:
      description: One service handles both endpoints with the same threads.
    monolith with bulkhead:
      description: The bulkhead lets at most seven of each replica's eight threads wait for the payment provider.
      services.shop.policy.bulkhead: { maxConcurrent: 7, queueSize: 0 }
    services:
      description: The catalog becomes its own service, and a gateway forwards each request. That takes six replicas instead of two.
      clients.users.calls: gateway
      services.gateway:
        replicas: 2
        concurrency: 8
        blocking: false
        policy: { timeout: 2s }
        endpoints:
          browse: [{ serviceTime: 500us }, catalog]
          checkout: [{ serviceTime: 500us }, shop]
      services.catalog: { replicas: 2, concurrency: 8, serviceTime: exponential(5ms) }
      services.shop.endpoints: { checkout: [{ serviceTime: exponential(10ms) }, provider] }
  scenarios:
    normal:
      require: metric(availability) > 99.5%
      minimize: latency mean
    slow provider:
      description: The payment provider takes 1.5 s longer from 5 s to 15 s.
      faults: [{ at: 5s, slow-link: [provider, all], add: 1500ms, for: 10s }]
      require: metric(availability endpoint browse from 5s to 15s) > 99%
    checkout crash:
      description: A bug in the checkout crashes every replica that runs it, from 5 s to 10 s.
      faults: [{ at: 5s, crash: shop, for: 5s }]
      require: metric(availability endpoint browse from 5s to 10s) > 99%
    sale:
      description: The load triples.
      with: { rate: 450/s }
      require: metric(availability endpoint checkout) > 99.5%
