lightcone: 2
title: Cold and warm connections
concept: network
summary: The same 100 kB response takes six round trips on a new connection, and one on a connection that is in use.
keywords: [TCP handshake, TLS handshake, QUIC, slow start, keep-alive, connection reuse, congestion window]
services:
  api: { serviceTime: 1ms, responseSize: 100kB }
clients:
  phone: { calls: api, count: 1, thinkTime: 100ms, mix: { read: 100 }, policy: { timeout: 5s } }
network:
  latency: 50ms
  connections: { protocol: http1.1, tls: 1.2, maxRequests: 1 }
run: { until: 20s }
params:
  size: { path: services.api.responseSize, choices: [1kB, 100kB, 1MB], label: response size }
metrics: [latency p50, handshakes]
predict:
  question: "A round trip takes 100 ms, and the bandwidth is unlimited. How long does each request take?"
  choices: ["About 100 ms", "About 400 ms", "About 600 ms"]
  answer: 3
  revealAt: 5s
  explanation: "TCP takes one round trip to connect, and TLS 1.2 takes two. Slow start then spreads the response over three."
claims:
  - { description: "With a new connection for each request, a request takes about 600 ms.", expect: "metric(latency p50) > 590ms and metric(latency p50) < 610ms" }
  - { description: "With one reused connection, a request takes about 100 ms.", with: { network.connections: { protocol: http1.1, tls: 1.2 } }, expect: "metric(latency p50) > 99ms and metric(latency p50) < 103ms and metric(handshakes) == 1" }
  - { description: "After 3 s without traffic, a request on the open connection takes about 300 ms.", with: { network.connections: { protocol: http1.1, tls: 1.2 }, clients.phone.thinkTime: 3s, view.figure.interval: 4s }, expect: "metric(latency p50) > 295ms and metric(latency p50) < 305ms and metric(handshakes) == 1" }
  - { description: "With TLS 1.3, a new connection saves one round trip.", with: { network.connections.tls: 1.3 }, expect: "metric(latency p50) > 490ms and metric(latency p50) < 510ms" }
  - description: With a DNS lookup before each connection, a request takes about 700 ms.
    with:
      services.dns: { program: registry, records: { api: api }, ttl: 100ms }
      clients.phone.discovery: dns
      network.links: [{ between: [phone, dns], connections: {} }]
    expect: metric(latency p50) > 690ms and metric(latency p50) < 710ms
lesson: ./cold-connections.md
next: network/head-of-line-blocking
view:
  result: "A request takes {latency p50}"
  figure:
    kind: time-series
    title: Latency of the same request
    series: [latency-p50]
    interval: 2s
    variants:
      - { name: New connections }
      - { name: One reused connection, with: { network.connections: { protocol: http1.1, tls: 1.2 } } }
