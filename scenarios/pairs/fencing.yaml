lightcone: 2
title: With and without fencing
concept: pairs
summary: Two primaries after a link failure. Both accept writes without fencing, and only one with it.
keywords: [fencing, split brain, epoch, side by side]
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
  mode: { path: cluster.options.mode, choices: [async, semi-sync], label: replication }
checks: [linearizable: invalid]
metrics: [availability, stale-reads]
pair:
  sides:
    - { name: Without fencing, description: Backups follow any primary }
    - { name: With fencing, description: Backups reject older primaries, with: { cluster.options.fencing: true } }
  outcomes:
    - { label: Available, metric: availability }
    - { label: Consistent, check: linearizable }
predict:
  question: n2 has just taken over. At 1.9 s, c1 will write 3 to the old primary, n1. Which store acknowledges that write?
  at: 1280ms
  choices: [Only the one without fencing, Only the one with fencing, Both, Neither]
  answer: 1
  revealAt: 2.9s
  explanation: With fencing, n3 rejects n1's messages, so n1 steps down.
claims:
  - { description: "Without fencing, the 3 is acknowledged and then lost.", expect: "outcome(c1, 2) == ok and result(c2, 3) == 2 and check(linearizable) == invalid" }
  - { description: "With fencing, c1's write and read do not succeed, and the history is linearizable.", with: { cluster.options.fencing: true }, expect: "outcome(c1, 2) == info and outcome(c1, 3) == fail and check(linearizable) == valid" }
  - description: Both stores now acknowledge the 3 and lose it. Fencing cannot stop a primary that waits for no other node.
    with: { mode: async, "faults[0].cut": [n1, [n2, n3]] }
    expect: &lost "outcome(c1, 2) == ok and result(c2, 3) == 2 and check(linearizable) == invalid"
  - description: An asynchronous primary that reaches no backup loses the 3 despite fencing.
    with: { mode: async, "faults[0].cut": [n1, [n2, n3]], cluster.options.fencing: true }
    expect: *lost
lesson: ./fencing.md
next: pairs/lww-or-merge
view: { figure: { kind: history, from: 0s, to: 4500ms } }
