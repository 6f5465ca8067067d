lightcone: 2
title: Unsynced entries
concept: consensus
summary: A Raft leader crashes while a write is on its way from memory to disk. What happens to the write?
keywords: [fsync, durability, crash recovery]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1 }
  disk: { fsyncLatency: 20ms }
network: { latency: 3ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 400ms, deadline: 1500ms }
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } } }
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 980ms, client: c1, write: [x, 2] }
    - { at: 2s, client: c2, read: x }
    - { at: 3s, client: c2, read: x }
faults:
  - { at: 900ms, cut: [n1, [n2, n3, n4, n5]], for: 1s }
  - { at: 990ms, crash: n1, for: 1500ms }
run: { until: 4s }
seed: 5
params:
  fsyncLatency: { path: cluster.disk.fsyncLatency, choices: ["0", 5ms, 20ms, 60ms], label: fsync latency }
checks: [linearizable, raft/*]
metrics: [elections, leaderless, operations-ok, operations-info]
predict:
  question: "n1 receives c1's write of 2 and crashes 7 ms later. It restarts at 2.5 s. What does c2 read at 3 s?"
  at: 980ms
  choices: ["2, recovered from n1's log", "1, the earlier value", "It depends on the node"]
  answer: 2
  revealAt: 3020ms
  explanation: The 2 existed only in n1's memory.
claims:
  - { description: "The first write is acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "The second write is not acknowledged: its outcome is unknown to the client.", expect: "outcome(c1, 2) == info" }
  - { description: "Both reads return the first write.", expect: "result(c2, 1) == 1 and result(c2, 2) == 1" }
  - { description: "n1 restarts as a follower.", expect: "role(n1, at=3s) == follower" }
  - { description: "No acknowledged write is lost.", expect: "check(linearizable) == valid" }
  - { description: "c2 reads 2. The write took effect, although it was never acknowledged.", with: { faults: [{ at: 990ms, crash: n1, for: 1500ms }] }, expect: "outcome(c1, 2) == info and result(c2, 2) == 2 and check(linearizable) == valid" }
lesson: ./unsynced-entries.md
next: consensus/minority-partition
view: { figure: { kind: history } }
