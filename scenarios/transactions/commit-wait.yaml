lightcone: 2
title: Commit wait
concept: transactions
summary: A commit is acknowledged only after its timestamp is guaranteed to be in the past, so timestamps follow real-time order.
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
    - { at: 560ms, client: ben, txn: [[r, x], [r, y]] }
run: { until: 700ms }
seed: 1
params:
  commitWait: { path: cluster.options.commitWait, choices: [true, false], label: commit wait }
  clockUncertainty: { path: cluster.options.clockUncertainty, choices: [5ms, 20ms, 50ms] }
  offset: { path: cluster.clocks.n2.offset, choices: ["0", -18ms, -40ms], label: clock offset of n2 }
checks: [serializable, strict-serializable, spanner/*]
metrics: [latency max]
predict:
  question: "The uncertainty is 20 ms. How long does Ann wait for her commit to be acknowledged, if messages and disk writes take less than 10 ms?"
  at: 500ms
  choices: [Less than 10 ms, About 20 ms, More than 40 ms]
  answer: 3
  revealAt: 545ms
  explanation: Her timestamp is the upper bound of the clock interval, 20 ms ahead. It is guaranteed to be in the past only when the lower bound, 20 ms behind, has passed it.
claims:
  - { description: "Ann waits for more than 40 ms, twice an uncertainty of 20 ms.", expect: "metric(latency max) > 40ms" }
  - { description: "Ben sees nothing at 520 ms, but Ann's commit is not yet acknowledged.", expect: 'result(ben, 1) == ''[["r","x",null],["r","y",null]]''' }
  - { description: "Every read after the acknowledgment sees the post.", expect: 'result(ben, 2) == ''[["r","x",[1]],["r","y",[1]]]''' }
  - { description: "Timestamp order matches real-time order.", expect: "check(strict-serializable) == valid" }
lesson: ./commit-wait.md
next: transactions/two-phase-commit-blocking
view: { selected: n1, figure: { kind: history } }
