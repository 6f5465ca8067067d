lightcone: 2
title: Snapshots and replay
concept: services
summary: An event-sourced service restarts in 100 ms and then replays its whole log. The longer it has run, the longer it is unavailable.
keywords: [event sourcing, snapshot, log replay, checkpoint, recovery time, CQRS]
services:
  ledger: { program: single-node, nodes: 1, options: { replayTime: 1ms } }
clients:
  writers: { calls: ledger, count: 5, rate: 250/s, arrivals: constant, keys: 100, mix: { write: 100 }, policy: { timeout: 50ms } }
network: { latency: 1ms }
faults:
  - { at: 10s, crash: ledger, for: 100ms }
run: { until: 16s }
params:
  snapshots: { path: services.ledger.options.snapshotEvery, choices: [200, 1000], label: events per snapshot }
  crash: { path: "faults[0].at", choices: [5s, 10s], label: time of the crash }
metrics: [recovery-time, availability]
predict:
  question: "The ledger is about to crash after ten seconds of traffic. When does it serve requests again?"
  at: 9900ms
  choices: ["As soon as it restarts", "About 2.5 s after it restarts", "About 10 s after it restarts"]
  answer: 2
  revealAt: 13s
  explanation: "It must first apply all 2,500 logged events, at 1 ms each."
claims:
  - { description: "The ledger logs about 2,500 events and needs 2.5 s to replay them.", expect: "metric(operations-ok to 10s) > 2490 and metric(operations-ok to 10s) < 2510 and metric(recovery-time) > 2400ms and metric(recovery-time) < 2600ms" }
  - { description: "With a snapshot every 1,000 events, recovery takes 500 ms.", with: { snapshots: 1000 }, expect: "metric(recovery-time) > 450ms and metric(recovery-time) < 550ms" }
  - { description: "With a snapshot every 200 events, recovery takes 100 ms.", with: { snapshots: 200 }, expect: "metric(recovery-time) > 50ms and metric(recovery-time) < 150ms" }
  - { description: "If the crash is at 5 s instead of 10 s, recovery takes about half as long.", with: { crash: 5s }, expect: "metric(recovery-time) > 1200ms and metric(recovery-time) < 1350ms" }
lesson: ./snapshots-and-replay.md
next: services/burn-rate-alerts
view: { figure: { kind: time-series, title: Goodput and errors, series: [goodput, errors], interval: 100ms } }
