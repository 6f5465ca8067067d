lightcone: 2
title: OR-set
concept: consistency
summary: With the same clock skew and partition, a shopping cart stored as a CRDT loses no updates.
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
  - { at: 500ms, clock-step: n1, by: 2s }
  - { at: 2.2s, partition: [[n1, c1], [n2, n3, c2, c3]], for: 800ms }
run: { until: 5s }
seed: 1
params:
  skew: { path: "faults[0].by", choices: ["0", 50ms, 2s, -2s], label: clock skew of n1 }
  replication: { path: cluster.options.replication, choices: [operation, state] }
checks: [convergence]
metrics: [lost-updates, operations-ok]
predict:
  question: "During the partition, c1 removes the milk at n1. 0.1 s later, c2 adds milk at n2. Is there milk in the cart after the partition heals?"
  choices: ["Yes", "No", "It differs from replica to replica"]
  answer: 1
  explanation: c1's removal affects only the additions that n1 had observed. c2's addition is not one of them.
claims:
  - { description: "The bread is in the cart as soon as it is added, regardless of n1's clock.", expect: "result(c2, 3) == '[\"bread\",\"milk\"]'" }
  - { description: "The final cart contains everything that was added on either side.", expect: "result(c3, 1) == '[\"bread\",\"eggs\",\"milk\",\"tea\"]'" }
  - { description: "The clock step has no effect: an OR-set never reads the clock.", expect: "metric(skipped-faults) == 1" }
  - { description: "No acknowledged update is lost, and all replicas agree.", expect: "metric(lost-updates) == 0 and check(convergence) == valid" }
  - { description: "Every operation succeeds immediately, even during the partition.", expect: "metric(operations-ok) == 9 and metric(latency max) < 15ms" }
lesson: ./or-set.md
next: consistency/causal-availability
view: { figure: { kind: history } }
