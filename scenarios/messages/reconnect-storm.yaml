lightcone: 2
title: A reconnect storm
concept: messages
summary: A gateway restarts, and all of its clients reconnect together. They give up before it can accept them, and try again.
keywords: [reconnect storm, thundering herd, WebSocket, jitter, resumption, Last-Event-ID, TLS handshake]
services:
  gateway: { program: push-server, acceptTime: 20ms }
  phones:
    program: subscribers
    calls: gateway
    count: 500
    rampUp: 12s
    timeout: 2s
    resume: false
    reconnect: { initialBackoff: 1s, multiplier: 1, maxBackoff: 30s, jitter: 100% }
clients:
  chat: { calls: gateway, rate: 12/min, arrivals: constant, mix: { write: 100 } }
network: { latency: 20ms, connections: {} }
faults:
  - { at: 21s, crash: gateway, for: 2s }
run: { until: 79s }
params:
  backoff: { path: services.phones.reconnect.initialBackoff, choices: [1s, 15s], label: backoff }
  jitter: { path: services.phones.reconnect.jitter, choices: [100%, 0%..100%], label: jitter }
  resume: { path: services.phones.resume, choices: [false, true], label: resume after a reconnect }
metrics: [connected-subscribers, reconnects, messages-missed]
predict:
  question: "The gateway is back after 2 s. It can accept all 500 phones in 10 s. When are they all connected again?"
  at: 21s
  choices: ["After about 10 s", "After about 30 s", "Never"]
  answer: 3
  revealAt: 60s
  explanation: "A phone waits only 2 s. After that, the gateway spends all of its time on attempts that have been abandoned."
claims:
  - description: With a fixed backoff of 1 s, fewer than 110 of the 500 phones get back in, and the gateway's queue keeps growing.
    expect: metric(connected-subscribers to 20s) == 500 and metric(connected-subscribers) < 110 and metric(queue-length max from 70s) > 1.5 * metric(queue-length max to 50s)
  - description: With a backoff of 15 s but no jitter, the phones arrive in waves, and fewer than 300 are connected at the end.
    with: { backoff: 15s }
    expect: metric(connected-subscribers) < 300
  - description: With jitter over 15 s, all 500 phones are connected 17 s after the restart, but they miss more than 500 messages.
    with: { backoff: 15s, jitter: 0%..100% }
    expect: metric(connected-subscribers to 40s) == 500 and metric(messages-missed) > 500
  - description: With jitter and resumption, the phones miss no message.
    with: { backoff: 15s, jitter: 0%..100%, resume: true }
    expect: metric(connected-subscribers) == 500 and metric(messages-missed) == 0
  - description: If the gateway refuses attempts that would wait too long, all phones are back within 12 s.
    with: { services.gateway.acceptQueueSize: 50 }
    expect: metric(connected-subscribers to 35s) == 500
lesson: ./reconnect-storm.md
next: services/n-plus-one-calls
view:
  result: "{connected-subscribers} of 500 connected, {reconnects} attempts"
  figure:
    kind: time-series
    title: Connected phones
    series: [connected-subscribers of phones]
    variants:
      - { name: Retry every second }
      - { name: Jitter over 15 s, with: { backoff: 15s, jitter: 0%..100% } }
