lightcone: 2
title: Lease read
concept: consensus
summary: A leader serves reads locally while it holds a lease. Then it is partitioned, and its clock slows down.
keywords: [leader lease, stale read, clock drift]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1, reads: lease }
network: { latency: 2ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms, deadline: 1s }
  overrides: { c1: { target: n1, policy: { retry: { maxAttempts: 1 } } }, c2: { target: n3 } }
  script:
    - { at: 500ms, client: c2, write: [x, 1] }
    - { at: 900ms, client: c1, read: x }
    - { at: 1480ms, client: c2, write: [x, 2] }
    - { at: 1550ms, client: c1, read: x }
    - { at: 1560ms, client: c2, read: x }
faults:
  - { at: 990ms, clock-drift: n1, by: -900000ppm }
  - { at: 1s, partition: [[n1, c1], [n2, n3, n4, n5, c2]] }
run: { until: 2s }
seed: 1
params:
  drift: { path: "faults[0].by", choices: [0ppm, -100ppm, -500000ppm, -900000ppm], label: drift of n1 }
  reads: { path: cluster.options.reads, choices: [lease, read-index, log], label: reads }
checks: [linearizable: invalid, raft/*]
metrics: [stale-reads, elections, read-latency mean]
predict:
  question: "x is 1. At 1.48 s, c2 writes 2 on the majority side. At 1.55 s, c1 reads from n1. What does it get?"
  at: 1450ms
  choices: ["1, the old value", "2, the new value", "No response"]
  answer: 1
  revealAt: 1560ms
  explanation: The lease has expired in real time, but not on n1's clock.
claims:
  - { description: "c2's write of 2 is acknowledged before c1 reads.", expect: "outcome(c2, 2) == ok" }
  - { description: "c1 still reads 1.", expect: "result(c1, 2) == 1" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "Raft's own safety properties hold. The read did not use the log.", expect: "check(raft/state-machine-safety) == valid and check(raft/leader-completeness) == valid" }
  - { description: "The lease expires in time. c1's read times out instead of returning a stale value.", with: { drift: -100ppm }, expect: "outcome(c1, 2) != ok and check(linearizable) == valid" }
  - { description: "n1 reaches no majority, so c1's read times out, whatever the clock says.", with: { reads: read-index }, expect: "outcome(c1, 2) != ok and check(linearizable) == valid" }
lesson: ./lease-read.md
next: consensus/dueling-proposers
view: { figure: { kind: history } }
