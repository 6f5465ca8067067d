lightcone: 2
title: Two primaries
concept: replication
summary: Without fencing both primaries acknowledge writes, and one of them loses its own.
keywords: [split brain, dual primary, lost write]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, acks: 1, fencing: false, heartbeatInterval: 50ms, failoverTimeout: 300ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  clients: 2
  timeout: 300ms
  deadline: 600ms
  overrides: { c1: { target: n1, retry: false }, c2: { target: n2 } }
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
  fencing: { path: cluster.options.fencing, choices: [false, true] }
  mode: { path: cluster.options.mode, choices: [async, semi-sync, sync], label: replication }
checks: [linearizable: invalid, primary-backup/*]
metrics: [operations-ok, operations-info, stale-reads]
predict:
  question: "Since 1.3 s both n1 and n2 lead. c2's write of 2 and c1's of 3 were acknowledged. The cut heals at 3 s. What does c2 read at 4 s?"
  at: 2.8s
  choices: ["3, the later one", "2, and the 3 is lost though c1 was told that it succeeded", "Sometimes 2 and sometimes 3"]
  answer: 2
  revealAt: 4.02s
  explanation: When the two primaries hear each other the later epoch wins, and the other's log is cut back to match.
claims:
  - { description: "Two nodes lead while the link is broken.", expect: "leaders(at=1.5s) == 2 and leaders(at=2.9s) == 2" }
  - { description: "Both acknowledge a write.", expect: "outcome(c2, 1) == ok and outcome(c1, 2) == ok" }
  - { description: "Each client reads its own value.", expect: "result(c2, 2) == 2 and result(c1, 3) == 3" }
  - { description: "n3 cuts its log back more than ten times, for one primary and then for the other.", expect: "count(truncate, from=1.3s, to=3s) > 10" }
  - { description: "After the heal n1 gives way.", expect: "leaders(at=4s) == 1 and leader(at=4s) == n2 and role(n1, at=4s) == backup" }
  - { description: "The 3 is lost, although it was acknowledged.", expect: "result(c2, 3) == 2" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
lesson: ./split-brain.md
next: replication/fencing
view: { selected: n3 }
