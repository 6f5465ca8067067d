lightcone: 2
title: Blocking in two-phase commit
concept: transactions
summary: Three participants are prepared. The coordinator crashes before it sends a decision, and none of them can proceed alone.
keywords: [two-phase commit, 2PC, blocking, XA transaction]
cluster:
  nodes: 4
  program: two-phase-commit
  options: { prepareTime: 20ms, decisionTime: 20ms }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
faults:
  - { at: 35ms, crash: n1, for: 3s }
modelCheck: { maxCrashes: 1, eventually: [committed + aborted >= 2] }
run: { until: 3500ms }
params:
  crash: { path: "faults[0].at", choices: [10ms, 35ms, 100ms], label: time of the coordinator's crash }
checks: [two-phase-commit/*]
predict:
  question: n2, n3 and n4 are prepared. At 35 ms the coordinator n1 crashes. What do the three do?
  at: 35ms
  choices: ["They commit, since all are prepared", "They abort after a timeout", "They wait until n1 recovers"]
  answer: 3
  revealAt: 3s
  explanation: Each has promised to follow n1's decision, and none knows what it is. n1 may have sent it to one of the others.
claims:
  - description: Three seconds later, all three are still blocked.
    expect: role(n2, at=3s) == prepared and role(n3, at=3s) == prepared and role(n4, at=3s) == prepared
  - description: The coordinator restarts, finds no decision on its disk, and aborts.
    expect: role(n2) == aborted and role(n3) == aborted and role(n4) == aborted
  - description: Had it crashed after the decision, all would have committed.
    with: { crash: 100ms }
    expect: role(n2, at=200ms) == committed and role(n3, at=200ms) == committed and role(n4, at=200ms) == committed
lesson: ./two-phase-commit-blocking.md
next: overload/utilization-and-latency
view: { selected: n1, figure: { kind: history, title: Participant states } }
