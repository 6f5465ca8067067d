lightcone: 2
title: Single point of failure
concept: replication
summary: A single copy of the data is always consistent, but it is unavailable while its node is down.
keywords: [single point of failure, write-ahead log, outage]
cluster:
  nodes: 1
  program: single-node
  disk: { fsyncLatency: 20ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms, deadline: 800ms }
  overrides: { c1: { policy: { retry: { maxAttempts: 1 } } } }
  script:
    - { at: 200ms, client: c1, write: [x, 1] }
    - { at: 600ms, client: c2, read: x }
    - { at: 980ms, client: c1, write: [x, 2] }
    - { at: 1.2s, client: c2, read: x }
    - { at: 3.2s, client: c2, read: x }
    - { at: 3.5s, client: c1, write: [x, 3] }
    - { at: 3.8s, client: c2, read: x }
faults:
  - { at: 1s, crash: n1, for: 2s }
run: { until: 4s }
seed: 1
params:
  crash: { path: "faults[0].at", choices: [1s, 1010ms], label: time of the crash }
  fsyncLatency: { path: cluster.disk.fsyncLatency, choices: ["0", 5ms, 20ms], label: time to save (fsync) }
checks: [linearizable]
metrics: [operations-ok, operations-info, operations-fail, read-latency mean, write-latency mean]
predict:
  question: "x is 1. n1 is about to crash while it is still saving c1's write of 2 to disk. What does c2 read after n1 restarts?"
  at: 990ms
  choices: ["1, the old value", "2, the new value", "Nothing, because n1 has lost its memory"]
  answer: 1
  revealAt: 3.22s
  explanation: n1 recovers from its disk, which contains the 1. The 2 had not been saved yet, and n1 had not acknowledged that write.
claims:
  - { description: "The write of 1 is acknowledged and then read.", expect: "outcome(c1, 1) == ok and result(c2, 1) == 1" }
  - { description: "c1 never learns the outcome of its write of 2.", expect: "outcome(c1, 2) == info" }
  - { description: "While n1 is down, the store is unavailable.", expect: "outcome(c2, 2) == fail" }
  - { description: "After restarting, n1 recovers the data on its disk.", expect: "result(c2, 3) == 1" }
  - { description: "Later writes and reads succeed.", expect: "outcome(c1, 3) == ok and result(c2, 4) == 3" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "The 2 reaches the disk before the crash, so c2 reads 2 after the restart.", with: { crash: 1010ms }, expect: "result(c2, 3) == 2" }
lesson: ./single-point-of-failure.md
next: replication/synchronous-replication
view: { selected: n1, figure: { kind: history } }
