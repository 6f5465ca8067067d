lightcone: 2
title: A hot shard
concept: services
summary: Four shards hold equal ranges of keys, but the popular keys are all in the first. It overloads while the others are almost idle.
keywords: [sharding, hot partition, range partitioning, Zipf, skew]
services:
  catalog:
    serviceTime: 20ms
    maxInFlight: 20
    shards:
      count: 4
      by: range
      ranges: [{ to: k251 }, { from: k251, to: k501 }, { from: k501, to: k751 }, { from: k751 }]
clients:
  people: { calls: catalog, rate: 100/s, keys: 1000, keyDistribution: zipf(0.99), mix: { read: 100 }, policy: { timeout: 2s } }
run: { until: 30s }
metrics: [availability, operations-fail, utilization of catalog-a, utilization of catalog-b, utilization of catalog-d]
predict:
  question: "Each of four shards can serve 50 requests per second. Together, they get 100. How many requests succeed?"
  at: 1s
  choices: ["All of them", "About 70%", "Almost none"]
  answer: 2
  revealAt: 20s
  explanation: "The first shard gets 81 requests per second and serves 50. The other three serve the remaining 19."
claims:
  - { description: "The first shard is saturated, the last is almost idle, and about 30% of the requests fail.", expect: "metric(utilization of catalog-a) > 0.98 and metric(utilization of catalog-d) < 0.12 and metric(availability) > 0.64 and metric(availability) < 0.75" }
  - { description: "With hashing, more than 99% of the requests succeed.", with: { services.catalog.shards: { count: 4, by: hash } }, expect: "metric(availability) > 0.99" }
  - { description: "With one dominant key, hashing still leaves more than 10% of the requests failing.", with: { services.catalog.shards: { count: 4, by: hash }, clients.people.keyDistribution: zipf(2) }, expect: "metric(availability) < 0.9" }
lesson: ./hot-shard.md
next: services/resharding
view:
  result: "{operations-fail} requests failed"
  figure: { kind: time-series, title: Load of each shard, series: [offered-load of catalog-a as Shard a, offered-load of catalog-b as Shard b, offered-load of catalog-c as Shard c, offered-load of catalog-d as Shard d], limits: { Capacity: 50 }, interval: 2s }
