lightcone: 2
title: Timestamps without commit wait
concept: transactions
summary: Timestamps come from clocks that differ by 36 ms. A later read gets an earlier timestamp and misses an acknowledged post.
keywords: [strict serializability, external consistency, clock uncertainty]
cluster:
  nodes: 2
  program: spanner
  options: { clockUncertainty: 20ms, commitWait: false }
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
checks: [serializable, strict-serializable: invalid, spanner/*]
metrics: [latency max]
predict:
  question: "At 508 ms Ann is told that her post is committed. She phones Ben, who reads at 520 ms through n2, whose clock is slow. What does he see?"
  at: 508ms
  choices: [The post, Nothing, "Half of it: x and not y"]
  answer: 2
  revealAt: 530ms
  explanation: Ann's timestamp comes from a fast clock, Ben's from a slow one. In timestamp order, he read before she wrote.
claims:
  - { description: "Ann's commit is acknowledged within 20 ms, before Ben reads.", expect: "outcome(ann, 1) == ok and metric(latency max) < 20ms" }
  - { description: "Ben does not see it at 520 ms.", expect: 'result(ben, 1) == ''[["r","x",null],["r","y",null]]''' }
  - { description: "Later he sees both halves.", expect: 'result(ben, 2) == ''[["r","x",[1]],["r","y",[1]]]''' }
  - { description: "In timestamp order, all results are correct.", expect: "check(serializable) == valid" }
  - { description: "Timestamp order differs from real-time order.", expect: "check(strict-serializable) == invalid" }
lesson: ./without-commit-wait.md
next: transactions/commit-wait
view: { selected: n2, figure: { kind: history } }
