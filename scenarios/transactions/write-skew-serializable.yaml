lightcone: 2
title: Two-phase locking
concept: transactions
summary: The two doctors try to leave again, but now each transaction locks what it reads until it ends.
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
  isolation: { path: cluster.options.isolation, choices: [read-committed, snapshot-isolation, serializable], label: isolation level }
  startTime: { path: "workload.script[2].at", choices: [490ms, 510ms, 580ms], label: start of Ben's transaction }
checks: [snapshot-isolation, serializable, strict-serializable, transactional/*]
predict:
  question: "Ann started 10 ms before Ben. Both hold shared locks on both entries, and now each wants to write. What happens?"
  at: 560ms
  choices: ["Ben's transaction is aborted", "Ann's transaction is aborted", "Both wait forever"]
  answer: 1
  revealAt: 575ms
  explanation: Only younger transactions wait for older ones, so no deadlock can form.
claims:
  - { description: "Ann goes off duty; Ben's transaction fails.", expect: "outcome(ann, 1) == ok and outcome(ben, 1) == fail" }
  - { description: "Ben is on duty.", expect: 'result(eve, 2) == ''[["r","ann","out"],["r","ben","in"]]''' }
  - { description: "One transaction was aborted.", expect: "count(abort) == 1" }
  - { description: "The history is strictly serializable.", expect: "check(strict-serializable) == valid" }
  - { description: "Ben's transaction is now the older one, so Ann's is aborted.", with: { startTime: 490ms }, expect: "outcome(ann, 1) == fail and outcome(ben, 1) == ok" }
  - { description: "Neither is aborted. Ben reads that Ann is out, but this fixed script still writes.", with: { startTime: 580ms }, expect: "count(abort) == 0 and result(ben, 1) == '[[\"r\",\"ann\",\"out\"],[\"r\",\"ben\",\"in\"],[\"w\",\"ben\",\"out\"]]'" }
lesson: ./write-skew-serializable.md
next: transactions/without-commit-wait
view: { selected: n1, figure: { kind: history, lanes: [ann, ben], from: 480ms, to: 660ms } }
