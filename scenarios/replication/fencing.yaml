lightcone: 2
title: Fencing
concept: replication
summary: A backup takes over while the old primary is still running. This time, each primary has an epoch number.
keywords: [fencing token, epoch, split brain]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, acks: 1, fencing: true, heartbeatInterval: 50ms, failoverTimeout: 300ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms, deadline: 600ms }
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } }, c2: { target: n2 } }
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 1.6s, client: c2, write: [x, 2] }
    - { at: 1.9s, client: c1, write: [x, 3] }
    - { at: 2.2s, client: c2, read: x }
    - { at: 2.5s, client: c1, read: x }
    - { at: 4s, client: c2, read: x }
faults:
  - { at: 1s, cut: [n1, n2] }
  - { at: 1s, cut: [n2, n1] }
  - { at: 3s, heal: all }
run: { until: 4.5s }
seed: 1
params:
  fencing: { path: cluster.options.fencing, choices: [true, false], label: fencing }
  mode: { path: cluster.options.mode, choices: [async, semi-sync, sync], label: replication }
checks: [linearizable, primary-backup/*]
metrics: [operations-ok, operations-info, stale-reads]
predict:
  question: "n2 has just taken over, and it cannot tell n1. At 1.9 s, c1 sends n1 a write. What happens to it?"
  at: 1280ms
  choices: ["It is not acknowledged", "It is acknowledged, then lost", "It is acknowledged and kept"]
  answer: 1
  revealAt: 1.92s
  explanation: n1 needs a backup to store the write, and n3 no longer accepts its epoch.
claims:
  - { description: "n2 takes over with n3's promise.", expect: "leader(at=2s) == n2 and count(failover) == 1" }
  - { description: "n3 rejects n1's messages, and n1 steps down. One primary remains.", expect: "count(fenced) >= 1 and leaders(at=1.5s) == 1 and role(n1, at=1.5s) == backup" }
  - { description: "c1's write and read at n1 do not succeed.", expect: "outcome(c1, 2) == info and outcome(c1, 3) == fail" }
  - { description: "c2's write is acknowledged and is not lost.", expect: "outcome(c2, 1) == ok and result(c2, 2) == 2 and result(c2, 3) == 2" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "n1 acknowledges the 3, which is later lost: c2 reads 2 at the end.", with: { fencing: false }, expect: "outcome(c1, 2) == ok and result(c2, 3) == 2 and check(linearizable) == invalid" }
lesson: ./fencing.md
next: replication/chain-reads
view: { selected: n3, figure: { kind: history } }
