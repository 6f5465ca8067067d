lightcone: 2
title: "Known bad: a minority counts as a quorum"
concept: consistency
summary: Reads and writes use one node of three, so their quorums need not overlap.
keywords: [quorum overlap, lost write]
cluster: { nodes: 3, program: abd, options: { bug: minority-quorum } }
network: { latency: 5ms }
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 300ms, client: c2, read: x }
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
faults: [{ at: 50ms, partition: [[n1, c1], [n2, n3, c2]] }]
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, minority-quorum] }
checks: [linearizable: invalid, abd/*]
claims:
  - { description: "Partitioned from the other two nodes, n1 acknowledges the write.", expect: "outcome(c1, 1) == ok" }
  - { description: "The other nodes do not have it.", expect: "result(c2, 1) == none" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
