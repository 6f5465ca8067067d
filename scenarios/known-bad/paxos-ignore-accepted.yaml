lightcone: 2
title: "Known bad: a proposer that ignores what was accepted"
concept: consensus
summary: A promise reports an earlier vote, and the proposer still proposes its own command. It replaces one that was chosen.
keywords: [Paxos phase 1, lost write]
cluster: { nodes: 3, program: multi-paxos, options: { proposers: any, bug: ignore-accepted } }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, retry: { maxAttempts: 1 }, timeout: 5s, deadline: 5s }
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
  script: [{ at: 100ms, client: c1, write: [x, 1] }, { at: 400ms, client: c2, write: [x, 2] }]
faults:
  - { at: 50ms, isolate: n3, for: 150ms }
  - { at: 127ms, partition: [[n1, c1], [n2, n3, c2]] } # n1 knows that the command is chosen, n2 does not
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, ignore-accepted] }
checks: [linearizable, multi-paxos/*, multi-paxos/agreement: invalid, multi-paxos/chosen-value-stability: invalid]
claims:
  - { description: "Both writes are acknowledged.", expect: "outcome(c1, 1) == ok and outcome(c2, 1) == ok" }
  - { description: "They were chosen for the same slot.", expect: "violated(multi-paxos/agreement)" }
  - { description: "An acceptor voted against what was chosen.", expect: "violated(multi-paxos/chosen-value-stability)" }
