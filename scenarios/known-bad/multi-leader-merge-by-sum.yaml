lightcone: 2
title: "Known bad: counters are merged by addition"
concept: consistency
summary: A replica adds a peer's count every time it receives it, so the same increment is counted repeatedly.
keywords: [CRDT, counter, idempotent merge]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: g-counter, replication: state, gossipInterval: 50ms, bug: merge-by-sum }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  kind: counter
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 100ms, client: c1, add: [x, 1] }
    - { at: 120ms, client: c2, add: [x, 1] }
    - { at: 1.9s, client: c1, read: x }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, merge-by-sum] }
checks: [convergence: invalid]
metrics: [lost-updates]
claims:
  - { description: "Two increments are acknowledged.", expect: "outcome(c1, 1) == ok and outcome(c2, 1) == ok" }
  - { description: "A replica returns the wrong count.", expect: "result(c1, 2) != 2" }
  - { description: "The replicas do not converge.", expect: "violated(convergence)" }
