lightcone: 2
title: REST, gRPC or a batched query
concept: network
summary: Three apps load a list and its 50 items. The number of sequential round trips decides which is fastest.
keywords: [API design, REST, gRPC, GraphQL, N+1, batching, multiplexing, connection limit]
services:
  rest-app: { policy: { timeout: 5s }, endpoints: { page: [api.list, { call: api.item, repeat: 50, concurrency: 50 }] } }
  grpc-app: { policy: { timeout: 5s }, endpoints: { page: [api.list, { call: api.item, repeat: 50, concurrency: 50 }] } }
  query-app: { policy: { timeout: 5s }, endpoints: { page: api.query } }
  api:
    concurrency: 200
    endpoints:
      list: { serviceTime: 1ms, responseSize: 1kB }
      item: { serviceTime: 1ms, responseSize: 200B }
      query: { serviceTime: 5ms, responseSize: 11kB }
clients:
  rest-user: { calls: rest-app.page, count: 1, thinkTime: 200ms, policy: { timeout: 10s } }
  grpc-user: { calls: grpc-app.page, count: 1, thinkTime: 200ms, policy: { timeout: 10s } }
  query-user: { calls: query-app.page, count: 1, thinkTime: 200ms, policy: { timeout: 10s } }
network:
  latency: 10ms
  clients: { latency: 0 }
  links:
    - { between: [[rest-app, query-app], api], connections: { protocol: http1.1, tls: 1.3, maxConnections: 6 } }
    - { between: [grpc-app, api], connections: { protocol: http2, tls: 1.3 } }
run: { until: 6s }
params:
  latency: { path: network.latency, choices: [10ms, 50ms], label: one-way latency }
metrics: [latency p50 of rest-user, latency p50 of grpc-user, latency p50 of query-user]
predict:
  question: "Both the REST app and the gRPC app request all 50 items at once. How do their page times compare?"
  choices: ["They are about equal", "REST takes about five times as long", "REST takes about 50 times as long"]
  answer: 2
  revealAt: 3s
  explanation: "Six HTTP/1.1 connections need nine rounds for 50 items. HTTP/2 needs one. Both first need a round trip for the list."
claims:
  - { description: "Over six HTTP/1.1 connections, a REST page takes about 210 ms.", expect: "metric(latency p50 of rest-user) > 205ms and metric(latency p50 of rest-user) < 215ms" }
  - { description: "With gRPC, a page takes about 42 ms, and with one query about 25 ms.", expect: "metric(latency p50 of grpc-user) > 41ms and metric(latency p50 of grpc-user) < 43ms and metric(latency p50 of query-user) > 24ms and metric(latency p50 of query-user) < 26ms" }
  - { description: "With one item at a time, a REST page takes more than 1 s.", with: { services.rest-app.endpoints.page.1.concurrency: 1 }, expect: "metric(latency p50 of rest-user) > 1s" }
  - { description: "With a batch endpoint, a REST page takes about 42 ms.", with: { services.rest-app.endpoints.page.1: { call: api.item, repeat: 50, batch: 50 }, services.api.endpoints.item.responseSize: 10kB }, expect: "metric(latency p50 of rest-user) > 41ms and metric(latency p50 of rest-user) < 43ms" }
  - { description: "Over HTTP/2, a REST page takes about 42 ms too.", with: { network.links.0.connections: { protocol: http2, tls: 1.3 } }, expect: "metric(latency p50 of rest-user) > 41ms and metric(latency p50 of rest-user) < 43ms" }
lesson: ./rest-grpc-or-batch.md
next: network/tls-reconnect-storm
view:
  result: "REST {latency p50 of rest-user}, gRPC {latency p50 of grpc-user}, one query {latency p50 of query-user}"
  figure: { kind: time-series, title: Time to load a page, series: [latency-p50 of rest-user as REST, latency-p50 of grpc-user as gRPC, latency-p50 of query-user as One query], interval: 1s }
