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
    - { at: 500ms, client: ann, txn: [[r, ben], [r, ann], [w, ann, out]] }
    - { at: 510ms, client: ben, txn: [[r, ann], [w, ben, out]] }
    - { at: 1s, client: eve, txn: [[r, ann], [r, ben]] }
run: { until: 1500ms }
seed: 1
params:
  isolation: { path: cluster.options.isolation, choices: [read-committed, snapshot-isolation, serializable], label: isolation level }
  startTime: { path: "workload.script[2].at", choices: [490ms, 510ms, 580ms], label: start of Ben's transaction }
checks: [snapshot-isolation, serializable, strict-serializable, transactional/*]
predict:
  question: "Ben's write waits for Ann's shared lock. Now her write needs the entry that he has locked. What must the database do?"
  at: 560ms
  choices: ["Abort one of the two", "Wait until one of them commits", "Let both write, since the keys differ"]
  answer: 1
  revealAt: 575ms
  explanation: Neither can finish while the other keeps its locks.
claims:
  - { description: "Ann goes off duty; Ben's transaction fails.", expect: "outcome(ann, 1) == ok and outcome(ben, 1) == fail" }
  - { description: "Ben is on duty.", expect: 'result(eve, 2) == ''[["r","ann","out"],["r","ben","in"]]''' }
  - { description: "One transaction was aborted.", expect: "count(abort) == 1" }
  - { description: "The history is strictly serializable.", expect: "check(strict-serializable) == valid" }
  - { description: "Ben's transaction is now the older one, so Ann's is aborted.", with: { startTime: 490ms }, expect: "outcome(ann, 1) == fail and outcome(ben, 1) == ok" }
  - { description: "Neither is aborted. Ben reads that Ann is out, but this fixed script still writes.", with: { startTime: 580ms }, expect: "count(abort) == 0 and result(ben, 1) == '[[\"r\",\"ann\",\"out\"],[\"w\",\"ben\",\"out\"]]'" }
lesson: ./write-skew-serializable.md
next: transactions/phantom-read
view: { selected: n1, figure: { kind: history, lanes: [ann, ben], annotations: [lock], from: 480ms, to: 650ms } }
