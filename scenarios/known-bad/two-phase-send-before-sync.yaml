lightcone: 2
title: "Known bad: a decision is sent before it is durable"
concept: transactions
summary: The coordinator sends Commit, crashes before the decision is on disk, and aborts after it restarts.
keywords: [lost decision, two-phase commit]
# The votes arrive by 45 ms, Commit arrives at 51 ms, and the decision would be durable at 66 ms.
cluster:
  nodes: 3
  program: two-phase-commit
  options: { prepareTime: 20ms, bug: send-before-sync }
  disk: { fsyncLatency: 20ms }
network: { latency: 5ms }
faults:
  - { at: 55ms, crash: n1, for: 100ms }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, send-before-sync] }
checks: [two-phase-commit/consistency: invalid]
claims:
  - { description: "n2 had committed before it was told to abort.", expect: "role(n2, at=100ms) == committed and role(n2) == aborted" }
