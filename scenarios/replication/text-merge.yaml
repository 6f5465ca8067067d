lightcone: 2
title: Text merge
concept: replication
summary: During a partition, two users type at the same position in a sentence. How does a text CRDT merge their edits?
keywords: [collaborative editing, CRDT, Fugue]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: text }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  kind: text
  clients: 3
  keys: [note]
  overrides: { c1: { target: n1 }, c2: { target: n2 }, c3: { target: n3 } }
  script:
    - { at: 500ms, client: c1, insert: [note, 0, "Hello!"] }
    # Both clients insert after "Hello", one word at a time.
    - { at: 1.2s, client: c1, insert: [note, 5, " my"] }
    - { at: 1.3s, client: c2, insert: [note, 5, " old"] }
    - { at: 1.5s, client: c1, insert: [note, 8, " dear"] }
    - { at: 1.6s, client: c2, insert: [note, 9, " friend"] }
    - { at: 1.9s, client: c1, read: note }
    - { at: 1.9s, client: c2, read: note }
    - { at: 3s, client: c1, read: note }
    - { at: 3s, client: c2, read: note }
    - { at: 3.2s, client: c3, delete: [note, 0, 5] }
    - { at: 3.21s, client: c2, insert: [note, 0, "Ahoy, "] }
    - { at: 3.8s, client: c3, read: note }
faults:
  - { at: 1s, partition: [[n1, c1], [n2, n3, c2, c3]], for: 1.2s }
run: { until: 5s }
seed: 1
params:
  replication: { path: cluster.options.replication, choices: [operation, state], label: what replicas send }
checks: [convergence]
metrics: [lost-updates, operations-ok]
predict:
  question: "n1 has \"Hello my dear!\", and n2 has \"Hello old friend!\" What do both have after the partition heals?"
  at: 1950ms
  choices: ["Hello my old dear friend!", "Hello my dear old friend!", "Hello old friend!"]
  answer: 2
  revealAt: 3.02s
  explanation: Each word is attached to the one that it was typed after.
claims:
  - { description: "During the partition each client sees only its own words.", expect: 'result(c1, 4) == "Hello my dear!" and result(c2, 3) == "Hello old friend!"' }
  - { description: "After the partition both see all words, and each client's words stay together.", expect: 'result(c1, 5) == "Hello my dear old friend!" and result(c2, 4) == result(c1, 5)' }
  - { description: "A deletion and an insertion just before the deleted text, 10 ms later, both take effect.", expect: 'result(c3, 2) == "Ahoy,  my dear old friend!"' }
  - { description: "No character is lost, and all replicas agree.", expect: "metric(lost-updates) == 0 and check(convergence) == valid" }
  - { description: "The result is the same if the deletion and the insertion are concurrent.", with: { "workload.script[10].at": 3.2s }, expect: 'result(c3, 2) == "Ahoy,  my dear old friend!" and check(convergence) == valid' }
  - description: "c1's words keep their place, because deleted characters keep their IDs."
    with:
      workload.script[2]: { at: 1.3s, client: c2, delete: [note, 0, 5] }
      workload.script[4]: { at: 1.6s, client: c2, insert: [note, 0, Ahoy] }
    expect: 'result(c1, 5) == "Ahoy my dear!" and check(convergence) == valid'
  - { description: "The merged text is the same.", with: { replication: state }, expect: "result(c1, 5) == \"Hello my dear old friend!\" and check(convergence) == valid" }
lesson: ./text-merge.md
next: consistency/cp-partition
view: { figure: { kind: history, lanes: [c1, c2], from: 1s, to: 3.15s } }
