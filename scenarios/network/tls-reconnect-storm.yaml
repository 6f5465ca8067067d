lightcone: 2
title: A TLS reconnect storm
concept: network
summary: A gateway restarts, and all of its clients reconnect. Their handshakes use its whole CPU, time out and start again.
keywords: [reconnect storm, thundering herd, TLS handshake, session resumption, metastable failure, gateway]
services:
  gateway: { concurrency: 1000, cores: 1, serviceTime: 2ms }
clients:
  devices:
    calls: gateway
    count: 100
    thinkTime: 0..2s
    mix: { read: 100 }
    policy: { timeout: 1s, retry: { maxAttempts: 20, initialBackoff: 200ms, multiplier: 1, jitter: 100% } }
network:
  latency: 10ms
  connections: { protocol: http1.1, tls: 1.3, handshakeCpuTime: 15ms }
faults:
  - { at: 10s, crash: gateway, for: 2s }
run: { until: 30s }
metrics: [goodput from 5s to 10s, goodput from 20s, handshakes]
predict:
  question: "The gateway is back after 2 s. Connecting all 100 devices takes 1.5 s of CPU time. When does it serve them again?"
  at: 10s
  choices: ["Immediately", "After about 1.5 s", "Not within this run"]
  answer: 3
  revealAt: 25s
  explanation: "The handshakes share the core, so they take longer than the timeout of 1 s. Each device gives up and starts a new one."
claims:
  - { description: "Before the restart, the gateway is less than 30% busy.", expect: "metric(cpu-utilization from 5s to 10s) < 0.3 and metric(goodput from 5s to 10s) > 85/s" }
  - { description: "After the restart, its CPU is fully busy, and almost no request succeeds.", expect: "metric(cpu-utilization from 20s) > 0.99 and metric(goodput from 20s) < 3/s" }
  - { description: "With session resumption, the gateway recovers at once.", with: { network.connections.resumption: tickets, network.connections.resumptionCpuTime: 2ms }, expect: "metric(goodput from 13s to 15s) > 80/s and metric(goodput from 20s) > 85/s" }
  - { description: "With exponential backoff and jitter, the gateway recovers.", with: { clients.devices.policy.retry: { maxAttempts: 20, initialBackoff: 1s, maxBackoff: 8s, multiplier: 2, jitter: 0%..100% } }, expect: "metric(goodput from 20s) > 85/s" }
lesson: ./tls-reconnect-storm.md
next: pairs/cap
view:
  result: "Successful requests after the restart: {goodput from 20s}"
  figure:
    kind: time-series
    title: Successful requests
    series: [goodput]
    interval: 1s
    variants:
      - { name: Full handshakes }
      - { name: Session resumption, with: { network.connections.resumption: tickets, network.connections.resumptionCpuTime: 2ms } }
