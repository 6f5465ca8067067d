lightcone: 2
title: Write skew
concept: transactions
summary: Two doctors each check that the other is on duty, and both leave. Snapshot isolation allows this.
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
  isolation:
    { path: cluster.options.isolation, choices: [read-committed, snapshot-isolation, serializable] }
  operationTime: { path: cluster.options.operationTime, choices: [1ms, 20ms], label: time per operation }
checks: [snapshot-isolation, serializable: invalid, transactional/*]
predict:
  question: At least one doctor must be on duty. Ann and Ben each read that the other is on duty, and both leave, 10 ms apart. Who is on duty at 1 s?
  at: 500ms
  choices: ["Ben, because Ann left first", "Ann, because Ben left last", Neither]
  answer: 3
  revealAt: 1055ms
  explanation: They write different keys, so there is no conflict. Each reads the snapshot taken when it began.
claims:
  - description: "Each read that both are on duty, and each committed."
    expect: 'result(ann, 1) == ''[["r","ann","in"],["r","ben","in"],["w","ann","out"]]'' and result(ben, 1) == ''[["r","ann","in"],["r","ben","in"],["w","ben","out"]]'''
  - { description: "Neither is on duty.", expect: 'result(eve, 2) == ''[["r","ann","out"],["r","ben","out"]]''' }
  - { description: "Snapshot isolation holds.", expect: "check(snapshot-isolation) == valid and check(transactional/first-committer-wins) == valid" }
  - { description: "The history is not serializable: neither transaction can come first.", expect: "check(serializable) == invalid" }
lesson: ./write-skew.md
next: transactions/write-skew-serializable
view: { selected: n1, figure: { kind: history } }
