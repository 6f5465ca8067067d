lightcone: 2
title: "Known bad: a replica acknowledges before fsync"
concept: consistency
summary: A replica briefly loses power. Afterward, a majority no longer has the acknowledged value.
keywords: [lost write, fsync, power failure]
cluster:
  nodes: 3
  program: abd
  options: { bug: acknowledge-before-sync }
  disk: { fsyncLatency: "exponential(1ms)" }
network: { latency: 5ms }
workload:
  clients: 2
  script: [{ at: 100ms, client: c1, write: [x, 1] }, { at: 400ms, client: c2, read: x }]
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
faults:
  - { at: 50ms, isolate: n3, for: 150ms }
  - { at: 250ms, crash: n2, for: 50ms }
  - { at: 350ms, isolate: n1 }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, acknowledge-before-sync] }
checks: [linearizable: invalid, abd/*]
claims:
  - { description: "The write was acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "Two of three nodes no longer have it.", expect: "result(c2, 1) == none" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
