lightcone: 2
title: Leases and clock drift
concept: pairs
summary: A leader serves reads under a lease. One read is stale with a slow clock, and none with a good clock.
keywords: [leader lease, clock drift, stale read, side by side]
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
  reads: { path: cluster.options.reads, choices: [lease, read-index], label: reads }
checks: [linearizable: invalid]
metrics: [availability, stale-reads]
pair:
  sides:
    - { name: Slow clock, description: n1's clock runs at a tenth of the true rate }
    - { name: Good clock, description: All clocks run at the true rate, with: { "faults[0].disabled": true } }
  outcomes:
    - { label: Available, metric: availability }
    - { label: Consistent, check: linearizable }
predict:
  question: c2 is about to write x = 2 to the new leader. Then c1 reads from the old leader, n1. In which cluster does it get the stale 1?
  at: 1.45s
  choices: [Only with the slow clock, Only with the good clock, Both, Neither]
  answer: 1
  revealAt: 1.9s
  explanation: By its slow clock, n1's lease has not expired yet.
claims:
  - { description: "With the slow clock, c1 reads 1 after the 2 was acknowledged.", expect: "outcome(c2, 2) == ok and result(c1, 2) == 1 and check(linearizable) == invalid" }
  - { description: "With a good clock, n1 does not serve the read.", with: { "faults[0].disabled": true }, expect: "outcome(c1, 2) == fail and check(linearizable) == valid" }
  - { description: "n1 cannot reach a majority, so it does not serve the read, whatever its clock shows.", with: { reads: read-index }, expect: "outcome(c1, 2) != ok and check(linearizable) == valid" }
lesson: ./leases.md
next: pairs/prevote
view: { figure: { kind: history, from: 0s, to: 2s } }
