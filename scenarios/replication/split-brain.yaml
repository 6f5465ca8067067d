lightcone: 2
title: Split brain
concept: replication
summary: Without fencing, two primaries acknowledge writes. The writes of one of them are later lost.
keywords: [split brain, dual primary, lost write]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, acks: 1, fencing: false, heartbeatInterval: 50ms, failoverTimeout: 300ms }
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
  fencing: { path: cluster.options.fencing, choices: [false, true], label: fencing }
  mode: { path: cluster.options.mode, choices: [async, semi-sync, sync], label: replication }
checks: [linearizable: invalid, primary-backup/*]
metrics: [operations-ok, operations-info, stale-reads]
predict:
  question: "Since 1.3 s, both n1 and n2 act as primary. c2's write of 2 and c1's write of 3 were both acknowledged. The link recovers at 3 s. What does c2 read at 4 s?"
  at: 2.8s
  choices: ["3, the later one", "2, the earlier one", Sometimes 2 and sometimes 3]
  answer: 2
  revealAt: 4.02s
  explanation: When the two primaries reconnect, the newer one wins, and the other discards its own writes to match.
claims:
  - { description: "There are two primaries while the link is down.", expect: "leaders(at=1.5s) == 2 and leaders(at=2.9s) == 2" }
  - { description: "Both acknowledge a write.", expect: "outcome(c2, 1) == ok and outcome(c1, 2) == ok" }
  - { description: "Each client reads its own value.", expect: "result(c2, 2) == 2 and result(c1, 3) == 3" }
  - { description: "n3 truncates its log more than ten times, alternating between the two primaries.", expect: "count(truncate, from=1.3s, to=3s) > 10" }
  - { description: "After the link recovers, n1 steps down.", expect: "leaders(at=4s) == 1 and leader(at=4s) == n2 and role(n1, at=4s) == backup" }
  - { description: "The 3 is lost, although it was acknowledged.", expect: "result(c2, 3) == 2" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "n1 steps down and does not acknowledge the 3, so no acknowledged write is lost. n1 requests epoch 4, but it lacks the 2, so n2 stays primary in epoch 2.", with: { fencing: true }, expect: "outcome(c1, 2) == info and leaders(at=1.5s) == 1 and role(n1, at=2.8s) == candidate and leader(at=4s) == n2 and check(linearizable) == valid" }
lesson: ./split-brain.md
next: replication/fencing
view: { selected: n3, figure: { kind: history, lanes: [n1, n2, c1, c2] } }
