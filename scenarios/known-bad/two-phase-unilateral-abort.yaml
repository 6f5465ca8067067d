lightcone: 2
title: "Known bad: a prepared participant aborts unilaterally"
concept: transactions
summary: A participant votes, times out waiting for the decision, and aborts on its own. The others have committed.
keywords: [heuristic abort, two-phase commit]
# n1 decides at 27 ms. Its message to n3 is lost, and n3 times out at 100 ms.
cluster:
  nodes: 3
  program: two-phase-commit
  options: { prepareTime: 20ms, participantTimeout: 100ms, bug: unilateral-abort }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
faults:
  - { at: 26500us, cut: [n1, n3] }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, unilateral-abort] }
checks: [two-phase-commit/consistency: invalid]
claims:
  - { description: "One participant commits and the other aborts.", expect: "role(n2) == committed and role(n3) == aborted" }
