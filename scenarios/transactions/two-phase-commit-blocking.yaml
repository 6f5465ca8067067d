lightcone: 2
title: Two-phase commit
concept: transactions
summary: Three databases have voted to commit a transaction. Then the coordinator crashes, before it sends its decision.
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
metrics: [in-doubt max]
predict:
  question: "n2, n3 and n4 are prepared. Now the coordinator crashes for three seconds. What do they do?"
  at: 35ms
  choices: ["They commit", "They wait for n1", "They time out and abort"]
  answer: 2
  revealAt: 3s
  explanation: Each has promised to follow n1's decision, and none knows what it is.
claims:
  - description: Three seconds later, all three are still blocked.
    expect: role(n2, at=3s) == prepared and role(n3, at=3s) == prepared and role(n4, at=3s) == prepared
  - description: The participants wait from 20 ms until the abort arrives, 5 ms after the restart.
    expect: metric(in-doubt max) == 3020ms
  - description: The coordinator restarts, finds no decision on its disk, and aborts.
    expect: role(n2) == aborted and role(n3) == aborted and role(n4) == aborted
  - description: All three already know the decision and have committed. The crash blocks none of them.
    with: { crash: 100ms }
    expect: role(n2, at=200ms) == committed and role(n3, at=200ms) == committed and role(n4, at=200ms) == committed
  - { description: "The participants do not know of the crash. They prepare and are blocked just the same.", with: { crash: 10ms }, expect: "role(n2, at=3s) == prepared and role(n3, at=3s) == prepared and role(n4, at=3s) == prepared" }
lesson: ./two-phase-commit-blocking.md
next: overload/utilization-and-latency
view:
  result: "Participants wait {in-doubt max} for the decision"
  selected: n1
  figure: { kind: history, title: Participant states }
