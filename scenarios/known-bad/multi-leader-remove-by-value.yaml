lightcone: 2
title: "Known bad: a set that removes by value"
concept: consistency
summary: A removal also affects additions that its author has not seen. The result then depends on the order of arrival.
keywords: [CRDT, OR-set, concurrent removal]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: or-set, replication: operation, bug: remove-by-value }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  kind: set
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 100ms, client: c1, add: [x, milk] }
    # n1 removes milk while n2, which also has it, concurrently adds it again.
    - { at: 500ms, client: c1, remove: [x, milk] }
    - { at: 500ms, client: c2, add: [x, milk] }
    - { at: 1.9s, client: c1, read: x }
    - { at: 1.9s, client: c2, read: x }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, remove-by-value] }
checks: [convergence: invalid]
claims:
  - { description: "n1, which saw the removal first, has the element.", expect: "result(c1, 3) == '[\"milk\"]'" }
  - { description: "n2, which saw it last, does not.", expect: "result(c2, 2) == '[]'" }
  - { description: "The replicas never converge.", expect: "violated(convergence)" }
