lightcone: 2
title: A slow consumer
concept: messages
summary: A server pushes prices faster than one phone can read them. The server's memory holds the difference.
keywords: [slow consumer, send buffer, WebSocket, backpressure, fan-out, client-output-buffer-limit]
services:
  prices: { program: push-server }
  desktops: { program: subscribers, calls: prices, count: 5 }
  phone: { program: subscribers, calls: prices, processingTime: 100ms }
clients:
  exchange: { calls: prices, rate: 20/s, arrivals: constant, mix: { write: 100 } }
network: { latency: 10ms }
run: { until: 60s }
params:
  buffer: { path: services.prices.sendBuffer, choices: [20], label: send buffer }
  overflow: { path: services.prices.slowConsumer, choices: [disconnect, drop], label: when the buffer is full }
metrics: [buffered-messages max, delivery-latency max of phone, messages-missed, reconnects]
predict:
  question: "The phone processes 10 prices per second, and 20 are published. How old are its prices after one minute?"
  at: 2s
  choices: ["About 100 ms", "About 2 s", "About 30 s"]
  answer: 3
  revealAt: 60s
  explanation: "The phone processes every price in order, so it falls behind by half a second each second."
claims:
  - description: With an unlimited buffer, the phone is 30 s behind after a minute, and the server holds about 600 prices.
    expect: metric(delivery-latency max of phone) > 29s and metric(delivery-latency max of phone) < 31s and metric(buffered-messages max) > 580 and metric(buffered-messages max) < 620 and metric(messages-missed) == 0
  - description: The desktops still get every price in 10 ms.
    expect: metric(delivery-latency max of desktops) == 10ms and metric(messages-missed of desktops) == 0
  - description: If a full buffer drops prices, the phone is at most 2 s behind, but misses more than 500 prices.
    with: { buffer: 20, overflow: drop }
    expect: metric(delivery-latency max of phone) <= 2s and metric(messages-missed) > 500 and metric(reconnects) == 0
  - description: If a full buffer closes the connection, the phone reconnects more than 15 times.
    with: { buffer: 20 }
    expect: metric(reconnects) > 15 and metric(buffered-messages max) < 30
  - description: If the phone resumes after each disconnect, it misses nothing, but is more than 30 s behind.
    with: { buffer: 20, services.phone.resume: true }
    expect: metric(messages-missed) == 0 and metric(delivery-latency max of phone) > 30s
lesson: ./slow-consumer.md
next: messages/reconnect-storm
view:
  result: "{delivery-latency max of phone} behind, {messages-missed} missed"
  figure:
    kind: time-series
    title: Age of the prices on the phone
    series: [delivery-latency of phone]
    variants:
      - { name: Unlimited buffer }
      - { name: Drop when full, with: { buffer: 20, overflow: drop } }
