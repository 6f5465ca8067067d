lightcone: 2
title: "Known bad: a new tail serves reads before it has caught up"
concept: replication
summary: The new tail lacks updates that the old one had acknowledged.
keywords: [stale read, recovery]
cluster:
  nodes: 4
  program: chain
  options: { bug: join-without-history }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 200ms, deadline: 400ms }
  overrides: { c1: { target: n2 }, c2: { target: n4 } }
  script:
    - { at: 200ms, client: c1, write: [x, 1] }
    - { at: 900ms, client: c1, write: [x, 2] }
    - { at: 1.5s, client: c2, read: x }
faults:
  - { at: 400ms, crash: n4, for: 800ms }
  - { at: 1.1s, cut: [n3, n4] }
run: { until: 2.5s }
params:
  bug: { path: cluster.options.bug, choices: [none, join-without-history] }
checks: [linearizable: invalid, chain/*, chain/durability: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "The write of x = 2 was acknowledged while n4 was down.", expect: "outcome(c1, 2) == ok" }
  - { description: "n4 is the tail again and returns 1.", expect: "role(n4, at=1.5s) == tail and result(c2, 1) == 1" }
  - { description: "It lacks an update that was acknowledged.", expect: "violated(chain/durability)" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
