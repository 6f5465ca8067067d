lightcone: 2
title: Asynchronous failover
concept: replication
summary: The primary acknowledges a write before any backup has it, and then crashes. The write is lost in the failover.
keywords: [data loss at failover, asynchronous replication, lost write, MongoDB rollback, Redis]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: async, failover: automatic, heartbeatInterval: 50ms, failoverTimeout: 300ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms }
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } } }
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 800ms, client: c2, read: x }
    - { at: 1.1s, client: c1, write: [x, 2] }
    - { at: 2s, client: c2, read: x }
    - { at: 2.45s, client: c2, write: [x, 3] }
    - { at: 4s, client: c2, read: x }
faults:
  - { at: 1s, cut: [n1, [n2, n3]] }
  - { at: 1.15s, crash: n1, for: 1500ms }
  - { at: 2.5s, heal: all }
run: { until: 4.5s }
seed: 1
params:
  mode: { path: cluster.options.mode, choices: [async, semi-sync, sync], label: replication }
  failover: { path: cluster.options.failover, choices: [automatic, manual], label: failover }
  cut: { path: "faults[0].at", choices: [1s, 1110ms], label: time of the link failure }
checks: [linearizable: invalid, primary-backup/*]
metrics: [operations-ok, operations-info, discarded-writes, stale-reads, write-latency mean]
predict:
  question: "n1 is about to acknowledge x = 2 and then crash. n2 will take over. What does c2 read at 2 s?"
  at: 1.05s
  choices: ["1, the old value", "2, the acknowledged value", Nothing until n1 restarts]
  answer: 1
  revealAt: 2.32s
  explanation: n1 sent the write over a failed link and acknowledged it without waiting. n2 never received the 2.
claims:
  - { description: "c1's write of 2 is acknowledged.", expect: "outcome(c1, 2) == ok" }
  - { description: "n2 takes over within half a second of the crash.", expect: "count(failover, from=1.15s, to=1.65s) == 1 and leader(at=2s) == n2" }
  - { description: "On n2, x is 1.", expect: "result(c2, 2) == 1" }
  - { description: "After restarting, n1 becomes a backup and adopts n2's log.", expect: "role(n1, at=4s) == backup and count(truncate, from=2.5s) == 1" }
  - { description: "The write of 2 is permanently lost.", expect: "result(c2, 4) == 3" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "n1 waits for a backup, so the write of 2 is never acknowledged. No acknowledged write is lost.", with: { mode: semi-sync }, expect: "outcome(c1, 2) == info and check(linearizable) == valid" }
lesson: ./async-failover.md
next: replication/stale-primary
view: { selected: n1, figure: { kind: history } }
