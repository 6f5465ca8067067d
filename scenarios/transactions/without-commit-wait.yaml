lightcone: 2
title: Timestamps without commit wait
concept: transactions
summary: Transactions get their timestamps from two clocks that differ by 36 ms. Does a read see a post that was just committed?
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
  clockUncertainty: { path: cluster.options.clockUncertainty, choices: [5ms, 20ms, 50ms], label: clock uncertainty }
  offset: { path: cluster.clocks.n2.offset, choices: ["0", -18ms, -40ms], label: clock offset of n2 }
checks: [serializable, strict-serializable: invalid, spanner/*]
metrics: [latency max]
predict:
  question: "Ann's commit is acknowledged at 508 ms. She phones Ben, who reads x and y through n2 at 520 ms. What does he see?"
  at: 510ms
  choices: ["The whole post", "Only the half on n1", "No post"]
  answer: 3
  revealAt: 530ms
  explanation: In timestamp order, he read before she wrote.
claims:
  - { description: "Ann's commit is acknowledged within 20 ms, before Ben reads.", expect: "outcome(ann, 1) == ok and metric(latency max) < 20ms" }
  - { description: "Ben does not see it at 520 ms.", expect: 'result(ben, 1) == ''[["r","x",null],["r","y",null]]''' }
  - { description: "Later he sees both halves.", expect: 'result(ben, 2) == ''[["r","x",[1]],["r","y",[1]]]''' }
  - { description: "In timestamp order, all results are correct.", expect: "check(serializable) == valid" }
  - { description: "Timestamp order differs from real-time order.", expect: "check(strict-serializable) == invalid" }
  - { description: "Ann waits 44 ms, so Ben's first read overlaps her commit and may miss it. The history is strictly serializable.", with: { commitWait: true }, expect: "metric(latency max) >= 44ms and metric(latency max) < 45ms and check(strict-serializable) == valid" }
lesson: ./without-commit-wait.md
next: transactions/commit-wait
view: { selected: n2, figure: { kind: history, lanes: [ann, n1, n2, ben], annotations: [commit, read] } }
