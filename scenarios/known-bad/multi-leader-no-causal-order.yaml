lightcone: 2
title: "Known bad: a removal overtakes its addition"
concept: consistency
summary: A replica applies updates in arrival order. It removes an element that it does not have yet, and then adds it permanently.
keywords: [CRDT, causal delivery]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: or-set, replication: operation, gossipInterval: 400ms, bug: no-causal-order }
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: n3, latency: 300ms }]
workload:
  kind: set
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 500ms, client: c1, add: [x, milk] }
    - { at: 550ms, client: c2, remove: [x, milk] }
run: { until: 2.5s }
params:
  bug: { path: cluster.options.bug, choices: [none, no-causal-order] }
checks: [convergence: invalid]
claims:
  - { description: "n2 has seen the addition before it removes the element.", expect: "outcome(c2, 1) == ok" }
  - { description: "The replicas never converge.", expect: "violated(convergence)" }
