lightcone: 2
title: Crash vs. pause
concept: consensus
summary: Followers detect a killed leader immediately, because its connections close. They detect a paused leader only by timeout.
keywords: [connection refused, connection reset, read timeout, kill -9, SIGSTOP, failure detection]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 2s..3s, heartbeatInterval: 500ms, disconnectTimeout: 50ms..150ms, initialLeader: n1 }
network: { latency: "uniform(5ms, 10ms)", connections: { timeout: 4s } }
workload:
  clients: 1
  policy: { preset: failover, timeout: 1s }
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 2.3s, client: c1, write: [x, 2] }
    - { at: 6.3s, client: c1, write: [x, 3] }
faults:
  - { at: 2s, crash: leader, for: 3s }
  - { at: 6s, pause: leader, for: 5s }
run: { until: 12s }
seed: 1
params:
  electionTimeout: { path: cluster.options.electionTimeout, choices: [500ms..1s, 1s..2s, 2s..3s], label: election timeout }
  disconnectTimeout: { path: cluster.options.disconnectTimeout, choices: [50ms..150ms, 2s..3s], label: timeout after a disconnect }
checks: [linearizable, raft/*]
metrics: [time-to-leader, elections, write-latency max]
predict:
  question: "The leader was killed at 2 s and replaced 0.1 s later. Now the new leader is paused instead of killed. When will it be replaced?"
  at: 5900ms
  choices: [After 0.1 s again, After about 2 s, Not until it resumes]
  answer: 2
  revealAt: 8.2s
  explanation: The connections of a paused process stay open, so the followers get no signal. They wait for their election timeout.
claims:
  - { description: "The killed leader is replaced within 0.2 s.", expect: "count(elected, from=2s, to=2.2s) == 1" }
  - { description: "No leader is elected in the first 1.5 s of the pause.", expect: "count(elected, from=6s, to=7.5s) == 0" }
  - { description: "Then an election timeout expires, and a new leader is elected between 7.5 s and 9.2 s.", expect: "count(elected, from=7.5s, to=9.2s) == 1" }
  - { description: "No acknowledged write is lost.", expect: "check(linearizable) == valid" }
lesson: ./crash-vs-pause.md
next: consensus/lease-read
view: { figure: { kind: history, title: Roles, lanes: [replicas] } }
