lightcone: 2
title: Polling or push
concept: messages
summary: Browsers ask a server for new scores every five seconds. Most responses are empty, and the scores are still late.
keywords: [polling, long polling, server-sent events, SSE, WebSocket, real-time]
services:
  scores: { program: push-server }
  browsers: { program: subscribers, calls: scores, count: 50, method: polling }
clients:
  reporter: { calls: scores, rate: 3/min, arrivals: constant, mix: { write: 100 } }
network: { latency: 50ms }
run: { until: 115s }
params:
  method: { path: services.browsers.method, choices: [polling, long-polling, sse, websocket], label: delivery method }
  interval: { path: services.browsers.pollInterval, choices: [1s, 5s], label: poll interval }
metrics: [delivery-latency mean, subscriber-requests, messages-delivered]
predict:
  question: "A score changes every 20 s, and a message crosses the network in 50 ms. How old is a score, on average, when a browser gets it?"
  at: 15s
  choices: ["About 50 ms", "About 2.5 s", "About 10 s"]
  answer: 2
  revealAt: 30s
  explanation: "A new score waits for the next poll, which is half an interval away on average."
claims:
  - description: With a poll every 5 s, a score is about 2.5 s old, and more than 75% of the polls return nothing.
    expect: metric(delivery-latency mean) > 2.4s and metric(delivery-latency mean) < 2.7s and metric(messages-delivered) < 0.25 * metric(subscriber-requests)
  - description: A poll every second cuts the delay to less than 600 ms, but takes more than 5,000 requests.
    with: { interval: 1s }
    expect: metric(delivery-latency mean) < 600ms and metric(subscriber-requests) > 5000
  - description: Long polling delivers a score in less than 100 ms, with at most 550 requests.
    with: { method: long-polling }
    expect: metric(delivery-latency mean) < 100ms and metric(subscriber-requests) <= 550
  - description: A WebSocket delivers a score in 50 ms, with one request per browser.
    with: { method: websocket }
    expect: metric(delivery-latency mean) == 50ms and metric(subscriber-requests) == 50
  - description: Server-sent events are as fast as a WebSocket.
    with: { method: sse }
    expect: metric(delivery-latency mean) == 50ms and metric(subscriber-requests) == 50
lesson: ./polling-or-push.md
next: messages/slow-consumer
view:
  result: "{delivery-latency mean} late, {subscriber-requests} requests"
  figure:
    kind: time-series
    title: Mean age of a score on arrival
    series: [delivery-latency of browsers]
    interval: 20s
    variants:
      - { name: Polling }
      - { name: WebSocket, with: { method: websocket } }
