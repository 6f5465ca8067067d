lightcone: 2
title: "Known bad: an acceptor that votes below its promise"
concept: consensus
summary: A late Accept arrives after the acceptor has promised a higher ballot. The acceptor votes for it nevertheless.
keywords: [Paxos promise, lost write]
cluster: { nodes: 3, program: multi-paxos, options: { proposers: any, bug: accept-anything } }
network: { latency: 5ms, links: [{ from: n1, to: n2, latencyByMessage: { Accept: 200ms } }] }
workload:
  clients: 2
  policy: { preset: failover, retry: { maxAttempts: 1 }, timeout: 5s, deadline: 5s }
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
  script: [{ at: 100ms, client: c1, write: [x, 1] }, { at: 150ms, client: c2, write: [x, 2] }]
faults:
  - { at: 50ms, cut: { from: n1, to: n3 } }
  - { at: 50ms, cut: { from: n3, to: n1 } }
run: { until: 400ms }
params:
  bug: { path: cluster.options.bug, choices: [none, accept-anything] }
checks: [linearizable, multi-paxos/*, multi-paxos/agreement: invalid]
claims:
  - { description: "Both writes are acknowledged.", expect: "outcome(c1, 1) == ok and outcome(c2, 1) == ok" }
  - { description: "They were chosen for the same slot.", expect: "violated(multi-paxos/agreement)" }
