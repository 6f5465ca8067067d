lightcone: 2
title: Retry storm
concept: overload
summary: A database pauses for half a second. Its clients retry, and less than two seconds later, requests stop succeeding.
keywords: [metastable failure, retry storm, outage, overload, retries without backoff]
cluster: { nodes: 1, program: single-node, cpuPerEvent: 2ms }
network: { latency: 1ms }
workload:
  clients: 20
  rate: 350/s
  mix: { read: 100 }
  policy: { preset: failover, timeout: 200ms, deadline: 1s, retry: { maxAttempts: unlimited } }
faults:
  - { at: 2s, pause: n1, for: 500ms }
run: { until: 10s }
seed: 1
params:
  pause: { path: "faults[0].for", choices: [100ms, 200ms, 500ms], label: pause duration }
  maxAttempts: { path: workload.policy.retry.maxAttempts, choices: [1, 3, unlimited], label: max attempts }
  rate: { path: workload.rate, choices: [100/s, 250/s, 350/s], label: request rate }
checks: [linearizable]
metrics: [operations-ok, operations-fail, latency p50]
predict:
  question: "The database can handle 500 requests per second, and its clients send 350. It is now resuming after a 500 ms pause. When does the system fully recover?"
  at: 2.5s
  choices: [Within a second, "After a few seconds, when the queue is empty", "Not while the load and the retries continue"]
  answer: 3
  revealAt: 6s
  explanation: From about 3.8 s on, every response arrives after its one-second deadline.
claims:
  - { description: "Before the pause, every request succeeds.", expect: "metric(operations-fail, from=0s, to=1.5s) == 0 and metric(operations-ok, from=1s, to=2s) > 0" }
  - { description: "Starting two seconds after the pause, no request succeeds.", expect: "metric(operations-ok, from=4.5s, to=10s) == 0" }
  - { description: "Without retries, the backlog drains and goodput recovers.", with: { maxAttempts: 1 }, expect: "metric(recovered) == 1" }
  - { description: "The backlog is too small to start a retry storm, so goodput recovers.", with: { pause: 200ms }, expect: "metric(recovered) == 1" }
  - { description: "The spare capacity drains the backlog despite the retries, so goodput recovers.", with: { rate: 100/s }, expect: "metric(recovered) == 1" }
  - { description: "Even at half of the capacity, retries sustain the outage.", with: { rate: 250/s }, expect: "metric(recovered) == 0" }
lesson: ./retry-storm.md
next: overload/stall-tolerance
view: { selected: n1, figure: { kind: time-series } }
