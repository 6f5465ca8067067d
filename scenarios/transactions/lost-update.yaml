lightcone: 2
title: Lost update
concept: transactions
summary: Two transactions read that a seat is free, and both try to book it under read committed isolation.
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
  isolation: { path: cluster.options.isolation, choices: [read-committed, snapshot-isolation, serializable], label: isolation level }
checks: [read-committed, serializable: invalid, transactional/*]
predict:
  question: "Both have read that the seat is free. Ann writes first, and Ben's write waits for her lock. Who gets a confirmation?"
  at: 560ms
  choices: ["Only Ann", "Only Ben", "Both"]
  answer: 3
  revealAt: 595ms
  explanation: The lock orders the two writes, but it does not protect Ben's read.
claims:
  - { description: "Both bookings are acknowledged.", expect: "outcome(ann, 1) == ok and outcome(ben, 1) == ok" }
  - { description: "In the end the seat is Ben's.", expect: 'result(eve, 2) == ''[["r","seat","ben"]]''' }
  - { description: "Read committed holds.", expect: "check(read-committed) == valid" }
  - { description: "An update is lost, which snapshot isolation and serializability do not allow.", expect: "check(snapshot-isolation) == invalid and check(serializable) == invalid" }
  - { description: "Ben's transaction fails, and the seat is Ann's.", with: { isolation: snapshot-isolation }, expect: "outcome(ben, 1) == fail and result(eve, 2) == '[[\"r\",\"seat\",\"ann\"]]'" }
  - { description: "Ann's write conflicts with Ben's read lock. His transaction is aborted, and she gets the seat.", with: { isolation: serializable }, expect: "outcome(ben, 1) == fail and result(eve, 2) == '[[\"r\",\"seat\",\"ann\"]]'" }
lesson: ./lost-update.md
next: transactions/write-skew
view: { selected: n1, figure: { kind: history, lanes: [ann, ben], annotations: [lock], from: 480ms, to: 620ms } }
