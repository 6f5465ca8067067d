lightcone: 2
title: OR-set
concept: consistency
summary: A shopping cart stored as a CRDT merges the updates from both sides of a partition and loses none.
keywords: [CRDT, shopping cart, OR-set]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: or-set }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  kind: set
  clients: 3
  keys: [cart]
  overrides: { c1: { target: n1 }, c2: { target: n2 }, c3: { target: n3 } }
  script:
    - { at: 1s, client: c1, add: [cart, milk] }
    - { at: 1.5s, client: c2, read: cart }
    - { at: 1.6s, client: c2, add: [cart, bread] }
    - { at: 1.8s, client: c2, read: cart }
    - { at: 2.4s, client: c1, add: [cart, eggs] }
    - { at: 2.5s, client: c2, add: [cart, tea] }
    - { at: 2.6s, client: c1, remove: [cart, milk] }
    - { at: 2.7s, client: c2, add: [cart, milk] }
    - { at: 4.5s, client: c3, read: cart }
faults:
  - { at: 2.2s, partition: [[n1, c1], [n2, n3, c2, c3]], for: 800ms }
run: { until: 5s }
seed: 1
params:
  removal: { path: "workload.script[6].at", choices: [2.6s, 2.8s, 4s], label: time of c1's removal }
  replication: { path: cluster.options.replication, choices: [operation, state], label: what replicas send }
checks: [convergence]
metrics: [lost-updates, operations-ok]
predict:
  question: "During the partition, c1 removes the milk at n1. 0.1 s later, c2 adds milk at n2. Is there milk in the cart after the partition heals?"
  at: 2.9s
  choices: ["Yes", "No", "It differs from replica to replica"]
  answer: 1
  revealAt: 4.52s
  explanation: c1's removal affects only the additions that n1 had observed. c2's addition is not one of them.
claims:
  - { description: "The bread is in the cart as soon as it is added.", expect: "result(c2, 3) == '[\"bread\",\"milk\"]'" }
  - { description: "The final cart contains everything that was added on either side.", expect: "result(c3, 1) == '[\"bread\",\"eggs\",\"milk\",\"tea\"]'" }
  - { description: "No acknowledged update is lost, and all replicas agree.", expect: "metric(lost-updates) == 0 and check(convergence) == valid" }
  - { description: "Every operation succeeds immediately, even during the partition.", expect: "metric(operations-ok) == 9 and metric(latency max) < 15ms" }
  - { description: "The removal is now the later operation, but n1 has not observed tag n2#3, so the milk still stays.", with: { removal: 2.8s }, expect: "result(c3, 1) == '[\"bread\",\"eggs\",\"milk\",\"tea\"]'" }
  - { description: "n1 has seen both additions by then, so the removal deletes the milk.", with: { removal: 4s }, expect: "result(c3, 1) == '[\"bread\",\"eggs\",\"tea\"]'" }
lesson: ./or-set.md
next: consistency/causal-availability
view: { figure: { kind: history, title: Updates and their tags, lanes: [n1, n2, c3], annotations: [tag] } }
