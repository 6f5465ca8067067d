lightcone: 2
title: A leader that is killed, and one that is stopped
concept: consensus
summary: The others hear at once that a killed leader is gone. Of a stopped one they hear nothing, and wait.
keywords: [connection refused, connection reset, read timeout, kill -9, SIGSTOP, failure detection]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 2s..3s, heartbeatInterval: 500ms, disconnectTimeout: 50ms..150ms, initialLeader: n1 }
network: { latency: "uniform(5ms, 10ms)", connections: { timeout: 4s } }
workload:
  clients: 1
  timeout: 1s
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
  disconnectTimeout: { path: cluster.options.disconnectTimeout, choices: [50ms..150ms, 2s..3s], label: after a disconnect }
checks: [linearizable, raft/*]
metrics: [time-to-leader, elections, write-latency max]
predict:
  question: "The leader was killed at 2 s, and 0.1 s later there was a new one. Now that one is stopped, not killed. When will it be replaced?"
  at: 5900ms
  choices: [After 0.1 s again, After about 2 s, Not until it goes on]
  answer: 2
  revealAt: 8.2s
  explanation: The connections of a stopped process stay open, so nobody is told. The others wait for their election timeout.
claims:
  - { description: "The killed leader is replaced within 0.2 s.", expect: "count(elected, from=2s, to=2.2s) == 1" }
  - { description: "The stopped leader is not missed for 1.5 s.", expect: "count(elected, from=6s, to=7.5s) == 0" }
  - { description: "Then its followers' election timeouts pass, and one is elected between 7.5 s and 9.2 s.", expect: "count(elected, from=7.5s, to=9.2s) == 1" }
  - { description: "No acknowledged write is lost.", expect: "check(linearizable) == valid" }
lesson: ./crash-vs-pause.md
next: consensus/lease-read
