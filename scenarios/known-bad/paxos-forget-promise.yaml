lightcone: 2
title: "Known bad: an acceptor that forgets its promise"
concept: consensus
summary: After a crash acceptors have forgotten their promises. Two commands are chosen for one slot.
keywords: [Paxos promise, durability]
cluster: { nodes: 3, program: multi-paxos, options: { proposers: any, bug: forget-promise } }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, retry: { maxAttempts: 1 }, timeout: 5s, deadline: 5s }
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
  script: [{ at: 100ms, client: c1, write: [x, 1] }, { at: 400ms, client: c2, write: [x, 2] }]
faults:
  - { at: 50ms, isolate: n3, for: 150ms }
  - { at: 250ms, crash: n2, for: 50ms }
  - { at: 350ms, isolate: n1 }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, forget-promise] }
checks: [linearizable, multi-paxos/*, multi-paxos/agreement: invalid, multi-paxos/promise-durability: invalid, multi-paxos/chosen-value-stability: invalid]
claims:
  - { description: "Both writes are acknowledged.", expect: "outcome(c1, 1) == ok and outcome(c2, 1) == ok" }
  - { description: "They were chosen for the same slot.", expect: "violated(multi-paxos/agreement)" }
