lightcone: 2
title: Lost update
concept: transactions
summary: Two transactions read that a seat is free, and both book it. The second write overwrites the first.
keywords: [lost update, double booking, read committed, PostgreSQL]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: read-committed, operationTime: 20ms }
  disk: { fsyncLatency: 20ms }
network: { latency: 5ms }
workload:
  kind: transactions
  style: rw-register
  clients: [eve, ann, ben]
  script:
    - { at: 100ms, client: eve, txn: [[w, seat, free]] }
    - { at: 500ms, client: ann, txn: [[r, seat], [w, seat, ann]] }
    - { at: 510ms, client: ben, txn: [[r, seat], [w, seat, ben]] }
    - { at: 1s, client: eve, txn: [[r, seat]] }
run: { until: 1500ms }
seed: 1
params:
  isolation:
    { path: cluster.options.isolation, choices: [read-committed, snapshot-isolation, serializable] }
checks: [read-committed, snapshot-isolation: invalid, serializable: invalid, transactional/*]
predict:
  question: Ann and Ben have both read that the seat is free. Ann writes first, and Ben's write waits for her lock. Who is told that the seat is theirs?
  at: 550ms
  choices: ["Ann, because she was first", "Ben, because his name remains", Both]
  answer: 3
  revealAt: 595ms
  explanation: A write lock only serializes the two writes. The database does not check whether the value that Ben read has changed.
claims:
  - { description: "Both bookings are acknowledged.", expect: "outcome(ann, 1) == ok and outcome(ben, 1) == ok" }
  - { description: "In the end the seat is Ben's.", expect: 'result(eve, 2) == ''[["r","seat","ben"]]''' }
  - { description: "Read committed holds.", expect: "check(read-committed) == valid" }
  - { description: "An update is lost, which snapshot isolation and serializability do not allow.", expect: "check(snapshot-isolation) == invalid and check(serializable) == invalid" }
lesson: ./lost-update.md
next: transactions/write-skew
view: { selected: n1, figure: { kind: history } }
