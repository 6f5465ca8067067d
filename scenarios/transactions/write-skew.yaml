lightcone: 2
title: Write skew
concept: transactions
summary: Two doctors each check that the other is on duty before they leave. Does snapshot isolation keep one of them there?
keywords: [write skew, snapshot isolation, on-call doctors]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: snapshot-isolation, operationTime: 20ms }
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
  operationTime: { path: cluster.options.operationTime, choices: [1ms, 20ms], label: time per operation }
checks: [snapshot-isolation, serializable: invalid, transactional/*]
predict:
  question: "Ann starts her transaction, and Ben starts his 10 ms later. Who is on duty at 1 s?"
  at: 500ms
  choices: ["Ben, because his is aborted", "Ann, because hers is aborted", "Neither"]
  answer: 3
  revealAt: 1055ms
  explanation: They write different keys, so the database sees no conflict.
claims:
  - description: "Each read that both are on duty, and each committed."
    expect: 'result(ann, 1) == ''[["r","ann","in"],["r","ben","in"],["w","ann","out"]]'' and result(ben, 1) == ''[["r","ann","in"],["r","ben","in"],["w","ben","out"]]'''
  - { description: "Neither is on duty.", expect: 'result(eve, 2) == ''[["r","ann","out"],["r","ben","out"]]''' }
  - { description: "Snapshot isolation holds.", expect: "check(snapshot-isolation) == valid and check(transactional/first-committer-wins) == valid" }
  - { description: "The history is not serializable: neither transaction can come first.", expect: "check(serializable) == invalid" }
  - { description: "Ben's transaction is aborted, and he stays on duty.", with: { isolation: serializable }, expect: "outcome(ben, 1) == fail and result(eve, 2) == '[[\"r\",\"ann\",\"out\"],[\"r\",\"ben\",\"in\"]]'" }
  - { description: "Ben now reads that Ann is out, but only because of the timing. A real application would stop there, but this fixed script still writes.", with: { operationTime: 1ms }, expect: "result(ben, 1) == '[[\"r\",\"ann\",\"out\"],[\"r\",\"ben\",\"in\"],[\"w\",\"ben\",\"out\"]]' and check(serializable) == valid" }
lesson: ./write-skew.md
next: transactions/write-skew-serializable
view: { selected: n1, figure: { kind: history, lanes: [ann, ben], from: 480ms, to: 620ms } }
