lightcone: 2
title: Two-phase locking
concept: transactions
summary: A transaction locks what it reads until it ends. One of the two doctors' transactions is aborted, which prevents write skew.
keywords: [serializable, two-phase locking, deadlock, wound-wait]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: serializable, operationTime: 20ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  kind: transactions
  style: rw-register
  clients: [eve, ann, ben]
  script:
    - { at: 100ms, client: eve, txn: [[w, ann, in], [w, ben, in]] }
    - { at: 500ms, client: ann, txn: [[r, ann], [r, ben], [w, ann, out]] }
    - { at: 510ms, client: ben, txn: [[r, ann], [r, ben], [w, ben, out]] }
    - { at: 1s, client: eve, txn: [[r, ann], [r, ben]] }
run: { until: 1500ms }
seed: 1
params:
  isolation:
    { path: cluster.options.isolation, choices: [read-committed, snapshot-isolation, serializable] }
  startTime: { path: "workload.script[2].at", choices: [490ms, 510ms, 580ms], label: start of Ben's transaction }
checks: [snapshot-isolation, serializable, strict-serializable, transactional/*]
predict:
  question: Both have read both entries, and hold shared locks. Now Ann wants to write hers. What happens?
  at: 560ms
  choices: ["Each waits for the other forever", "Ben's transaction is aborted, because it is younger", "Ann's transaction is aborted, because it conflicts with Ben's"]
  answer: 2
  revealAt: 575ms
  explanation: An older transaction aborts a younger one that holds a conflicting lock. Only younger ones wait, so there is no deadlock.
claims:
  - { description: "Ann goes off duty; Ben's transaction fails.", expect: "outcome(ann, 1) == ok and outcome(ben, 1) == fail" }
  - { description: "Ben is on duty.", expect: 'result(eve, 2) == ''[["r","ann","out"],["r","ben","in"]]''' }
  - { description: "One transaction was aborted.", expect: "count(abort) == 1" }
  - { description: "The history is strictly serializable.", expect: "check(strict-serializable) == valid" }
lesson: ./write-skew-serializable.md
next: transactions/without-commit-wait
view: { selected: n1, figure: { kind: history } }
