lightcone: 2
title: Last write wins, or a merge
concept: pairs
summary: A shopping cart under one fast clock. One store drops an update, and the other keeps them all.
keywords: [last write wins, CRDT, clock skew, side by side]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: lww-register, clock: physical }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 2
  keys: [cart]
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
  script:
    - { at: 1s, client: c1, write: [cart, milk] }
    - { at: 1.6s, client: c2, write: [cart, "bread, milk"] }
    - { at: 2.4s, client: c2, read: cart }
faults:
  - { at: 500ms, clock-step: n1, by: 2s }
run: { until: 3s }
seed: 1
params:
  skew: { path: "faults[0].by", choices: [50ms, 500ms, 2s], label: clock skew of n1 }
checks: [convergence]
metrics: [lost-updates]
pair:
  sides:
    - { name: Last write wins, description: The highest timestamp is kept }
    - name: "Merge: OR-set"
      description: Every addition is kept
      with: &merge
        cluster.options: { crdt: or-set }
        workload:
          kind: set
          clients: 2
          keys: [cart]
          overrides: { c1: { target: n1 }, c2: { target: n3 } }
          script:
            - { at: 1s, client: c1, add: [cart, milk] }
            - { at: 1.6s, client: c2, add: [cart, bread] }
            - { at: 2.4s, client: c2, read: cart }
  outcomes:
    - { label: Convergent, check: convergence }
    - { label: Lost updates, metric: lost-updates }
predict:
  question: The cart holds milk. c2 is about to add bread at n3 and read the cart back. In which store does it see the bread?
  at: 1.5s
  choices: [Only with the merge, Only with last write wins, Both, Neither]
  answer: 1
  revealAt: 2.42s
  explanation: n1 gave the milk a timestamp in the future, so the later write looks older.
claims:
  - { description: "Last write wins acknowledges the bread and loses it.", expect: 'outcome(c2, 1) == ok and result(c2, 2) == "milk" and metric(lost-updates) == 1' }
  - { description: "The OR-set keeps both items.", with: *merge, expect: "result(c2, 2) == '[\"bread\",\"milk\"]' and metric(lost-updates) == 0" }
  - { description: "The skew is less than the time between the writes, so last write wins keeps the bread.", with: { skew: 500ms }, expect: 'result(c2, 2) == "bread, milk"' }
lesson: ./lww-or-merge.md
next: pairs/leases
view: { figure: { kind: history, from: 0s, to: 3s } }
