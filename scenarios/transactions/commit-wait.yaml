lightcone: 2
title: Commit wait
concept: transactions
summary: A commit is acknowledged only after its timestamp is guaranteed to be in the past. How long does that take?
keywords: [commit wait, TrueTime, Spanner, external consistency]
cluster:
  nodes: 2
  program: spanner
  options: { clockUncertainty: 20ms, commitWait: true }
  clocks: { n1: { offset: 18ms }, n2: { offset: -18ms } }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  clients: [ann, ben]
  overrides: { ann: { target: n1 }, ben: { target: n2 } }
  script:
    - { at: 500ms, client: ann, txn: [[append, x, 1], [append, y, 1]] }
    - { at: 520ms, client: ben, txn: [[r, x], [r, y]] }
    - { at: 610ms, client: ben, txn: [[r, x], [r, y]] }
run: { until: 700ms }
seed: 1
params:
  commitWait: { path: cluster.options.commitWait, choices: [true, false], label: commit wait }
  clockUncertainty: { path: cluster.options.clockUncertainty, choices: [5ms, 20ms, 50ms], label: clock uncertainty }
  offset: { path: cluster.clocks.n2.offset, choices: ["0", -18ms, -40ms], label: clock offset of n2 }
checks: [serializable, strict-serializable, spanner/*]
metrics: [latency max]
predict:
  question: "Ann commits a post. Messages and disk writes take only a few milliseconds. How long does she wait for the acknowledgment?"
  at: 500ms
  choices: ["About 5 ms", "About 20 ms", "About 40 ms"]
  answer: 3
  revealAt: 545ms
  explanation: The timestamp is 20 ms ahead of the clock, which must then pass it by 20 ms.
claims:
  - { description: "Ann waits for more than 40 ms, twice an uncertainty of 20 ms.", expect: "metric(latency max) > 40ms" }
  - { description: "Ben sees nothing at 520 ms, but Ann's commit is not yet acknowledged.", expect: 'result(ben, 1) == ''[["r","x",null],["r","y",null]]''' }
  - { description: "Every read after the acknowledgment sees the post.", expect: 'result(ben, 2) == ''[["r","x",[1]],["r","y",[1]]]''' }
  - { description: "Timestamp order matches real-time order.", expect: "check(strict-serializable) == valid" }
  - { description: "Ann's commit takes 44 ms.", expect: "metric(latency max of ann) >= 44ms and metric(latency max of ann) < 45ms" }
  - { description: "The commit now takes 104 ms.", with: { clockUncertainty: 50ms }, expect: "metric(latency max of ann) >= 104ms and metric(latency max of ann) < 105ms" }
  - { description: "The commit takes only 14 ms, but Ben misses an acknowledged post. The stated uncertainty must be true.", with: { clockUncertainty: 5ms }, expect: "metric(latency max of ann) >= 14ms and metric(latency max of ann) < 15ms and check(strict-serializable) == invalid" }
lesson: ./commit-wait.md
next: transactions/two-phase-commit-blocking
view: { selected: n1, figure: { kind: history, lanes: [ann, n1, ben], annotations: [commit-wait] } }
