lightcone: 2
title: "Known bad: timestamp ties are broken by arrival order"
concept: consistency
summary: Two writes have equal timestamps, and there is no deterministic tiebreaker. Each replica keeps the other's write.
keywords: [last write wins, equal timestamps]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: lww-register, clock: physical, bug: tie-by-arrival }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 100ms, client: c2, write: [x, 2] }
    - { at: 1.9s, client: c1, read: x }
    - { at: 1.9s, client: c2, read: x }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, tie-by-arrival] }
checks: [convergence: invalid]
claims:
  - { description: "n1 holds what n2 wrote, and n2 what n1 wrote.", expect: "result(c1, 2) == 2 and result(c2, 2) == 1" }
  - { description: "The replicas never converge.", expect: "violated(convergence)" }
