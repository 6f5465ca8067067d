lightcone: 2
title: N+1 calls
concept: services
summary: A page fetches a list and then each of its 50 items. Every call is fast, and the page takes a second.
keywords: [N+1 queries, chatty API, batching, multiplexing, API design, round trips]
services:
  site:
    concurrency: 100
    endpoints:
      page:
        - catalog.list
        - { call: catalog.items, repeat: 50, concurrency: 1, batch: 1 }
  catalog: { concurrency: 1000, endpoints: { list: { serviceTime: 0 }, items: { serviceTime: 0 } } }
clients:
  people: { calls: site.page, rate: 2/s, until: 8s, policy: { timeout: 2s } }
network:
  latency: 0
  links:
    - { from: site1, to: catalog1, latency: 10ms }
    - { from: catalog1, to: site1, latency: 10ms }
run: { until: 10s }
params:
  concurrency: { path: "services.site.endpoints.page[1].concurrency", choices: [1, 6, 50], label: parallel calls }
  batch: { path: "services.site.endpoints.page[1].batch", choices: [1, 10, 50], label: items per call }
metrics: [latency p50, operations, requests of catalog]
predict:
  question: "The catalog needs no time at all, and a round trip takes 20 ms. How long does the page take?"
  choices: ["About 1 s", "About 40 ms", "About 200 ms"]
  answer: 1
  revealAt: 3s
  explanation: "The site makes 51 calls, one after another, so the page takes 1,020 ms."
claims:
  - { description: "A page takes 1,020 ms and needs 51 calls.", expect: "metric(latency min) == 1020ms and metric(latency max) == 1020ms and metric(requests of catalog) == 51 * metric(operations)" }
  - { description: "With six parallel calls, a page takes 200 ms.", with: { concurrency: 6 }, expect: "metric(latency max) == 200ms" }
  - { description: "With 50 parallel calls, a page takes 40 ms but still needs 51 calls.", with: { concurrency: 50 }, expect: "metric(latency max) == 40ms and metric(requests of catalog) == 51 * metric(operations)" }
  - { description: "With one batch, a page takes 40 ms and needs two calls.", with: { batch: 50 }, expect: "metric(latency max) == 40ms and metric(requests of catalog) == 2 * metric(operations)" }
lesson: ./n-plus-one-calls.md
next: services/join-or-fan-out
view:
  result: "A page takes {latency p50}"
  figure:
    kind: curve
    title: Page latency
    vary: { batch: [1, 2, 5, 10, 25, 50] }
    metrics: [latency p50]
