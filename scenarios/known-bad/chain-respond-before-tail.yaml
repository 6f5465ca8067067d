lightcone: 2
title: "Known bad: the head responds before the tail has the update"
concept: replication
summary: Only one server has the update when it is acknowledged to the client.
keywords: [chain replication, lost write]
cluster:
  nodes: 4
  program: chain
  options: { bug: respond-before-tail }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 300ms }
  overrides: { c1: { target: n2, policy: { retry: { maxAttempts: 1 } } } }
  script:
    - { at: 300ms, client: c1, write: [x, 1] }
    - { at: 1.5s, client: c2, read: x }
faults:
  - { at: 290ms, cut: [n2, n3] }
  - { at: 350ms, crash: n2 }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, respond-before-tail] }
checks: [linearizable: invalid, chain/*, chain/durability: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "The write was acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "No other server has it.", expect: "violated(chain/durability)" }
  - { description: "A later read does not see it.", expect: "check(linearizable) == invalid and result(c2, 1) == none" }
