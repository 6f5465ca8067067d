lightcone: 2
title: Fencing
concept: replication
summary: A majority promises to reject the old primary's epoch, so only the new primary can acknowledge writes.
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
  fencing: { path: cluster.options.fencing, choices: [true, false] }
  mode: { path: cluster.options.mode, choices: [async, semi-sync, sync], label: replication }
checks: [linearizable, primary-backup/*]
metrics: [operations-ok, operations-info, stale-reads]
predict:
  question: "n1 and n2 cannot reach each other, but both can reach n3. n2 took over at 1.3 s. What does n1 do when c1 writes 3 at 1.9 s?"
  at: 1.8s
  choices: ["It acknowledges the 3, because it can still reach n3", It does not acknowledge it, It crashes]
  answer: 2
  revealAt: 1.92s
  explanation: n3 promised n2 to reject earlier epochs. It has rejected n1's messages, and n1 has stepped down.
claims:
  - { description: "n2 takes over with n3's promise.", expect: "leader(at=2s) == n2 and count(failover) == 1" }
  - { description: "n3 rejects n1's messages, and n1 steps down. One primary remains.", expect: "count(fenced) >= 1 and leaders(at=1.5s) == 1 and role(n1, at=1.5s) == backup" }
  - { description: "c1's write and read at n1 do not succeed.", expect: "outcome(c1, 2) == info and outcome(c1, 3) == fail" }
  - { description: "c2's write is acknowledged and is not lost.", expect: "outcome(c2, 1) == ok and result(c2, 2) == 2 and result(c2, 3) == 2" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
lesson: ./fencing.md
next: replication/chain-reads
view: { selected: n3, figure: { kind: history } }
