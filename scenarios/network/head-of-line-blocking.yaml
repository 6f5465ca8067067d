lightcone: 2
title: Head-of-line blocking
concept: network
summary: Ten requests share one HTTP/2 connection. One lost packet delays all responses behind it, which HTTP/3 avoids.
keywords: [head-of-line blocking, HTTP/2, HTTP/3, QUIC, multiplexing, packet loss]
services:
  browser:
    # A call that misses this timeout is an error, so the error rate is the share of late responses.
    policy: { timeout: 150ms }
    endpoints:
      page: { call: images, repeat: 10, concurrency: 10 }
  images: { concurrency: 100, serviceTime: 1ms, responseSize: 200B }
clients:
  user: { calls: browser.page, count: 1, thinkTime: 100ms, policy: { timeout: 10s } }
network:
  latency: 0
  links:
    - { between: [browser, images], latency: 50ms, connections: { protocol: http2, tls: 1.3 } }
    - { from: images, to: browser, loss: 2% }
run: { until: 60s }
params:
  protocol: { path: network.links.0.connections.protocol, choices: [http1.1, http2, http3], label: protocol }
  loss: { path: network.links.1.loss, choices: [0%, 1%, 2%, 3%, 4%], label: packet loss }
metrics: [call-error-rate edge browser->images from 2s, latency p50]
predict:
  question: "The link loses 2% of the packets, and each response is one packet. How many responses are late?"
  choices: ["About 2%", "About 10%", "All of them"]
  answer: 2
  revealAt: 20s
  explanation: "TCP delivers bytes in order. A response is late if its own packet or any earlier one of the ten is lost."
claims:
  - { description: "Over HTTP/2, about 10% of the responses are late.", expect: "metric(call-error-rate edge browser->images from 2s) > 8% and metric(call-error-rate edge browser->images from 2s) < 13%" }
  - { description: "Over HTTP/3, about 2% of the responses are late: those whose own packet was lost.", with: { protocol: http3 }, expect: "metric(call-error-rate edge browser->images from 2s) > 1.5% and metric(call-error-rate edge browser->images from 2s) < 2.5%" }
  - description: Over one HTTP/1.1 connection, the requests wait for each other, and a complete page takes about 1 s.
    with:
      protocol: http1.1
      network.links.0.connections.maxConnections: 1
      services.browser.policy.timeout: 5s
      view.result: "A page takes {latency p50}"
      view.figure: { kind: time-series, title: Time to load all ten images, series: [latency-p50], interval: 5s }
    expect: metric(latency p50) > 1s and metric(latency p50) < 1.1s
lesson: ./head-of-line-blocking.md
next: network/rest-grpc-or-batch
view:
  result: "{call-error-rate edge browser->images from 2s} late responses"
  figure:
    kind: heat-map
    title: Late responses
    vary: { loss: [0%, 1%, 2%, 3%, 4%], protocol: [http2, http3] }
    metrics: [call-error-rate edge browser->images from 2s]
