lightcone: 2
title: Causal divergence
concept: consistency
summary: Two concurrent writes reach two replicas in different orders. Causal consistency holds, but the replicas never converge.
keywords: [diverging replicas, causal memory, convergence]
cluster:
  nodes: 3
  program: causal
  options: { conflicts: arrival, antiEntropyInterval: 200ms }
  disk: { fsyncLatency: 1ms }
network: { latency: 20ms }
workload:
  clients: [ann, bob, eve]
  target: sticky
  script:
    - { at: 100ms, client: ann, write: [meet, lake] }
    - { at: 110ms, client: bob, write: [meet, hill] }
    - { at: 300ms, client: ann, read: meet }
    - { at: 310ms, client: bob, read: meet }
    - { at: 320ms, client: eve, read: meet }
    - { at: 1500ms, client: ann, read: meet }
    - { at: 1500ms, client: bob, read: meet }
run: { until: 2s }
seed: 1
params:
  conflicts: { path: cluster.options.conflicts, choices: [arrival, lww], label: conflict resolution }
  writeTime: { path: "workload.script[1].at", choices: [110ms, 130ms, 150ms], label: time of bob's write }
checks: [convergence: invalid, causal/*]
metrics: [operations-ok, read-latency mean]
predict:
  question: "ann writes lake to n1, and 10 ms later bob writes hill to n2. Once the writes have spread, each reads from the replica they wrote to. What do they read?"
  at: 115ms
  choices: ["Both lake, the first", "Both hill, the last", "Each reads the other's write", "Each reads their own write"]
  answer: 3
  revealAt: 355ms
  explanation: Each replica keeps the write that arrived last. At n1 that is bob's write, and at n2 it is ann's.
claims:
  - { description: "Each client reads the other's write.", expect: 'result(ann, 2) == "hill" and result(bob, 2) == "lake"' }
  - { description: "The results stay the same after all writes have reached all replicas.", expect: 'result(ann, 3) == "hill" and result(bob, 3) == "lake"' }
  - { description: "Causal consistency holds, and each client sees a single order of all writes.", expect: "check(causal) == valid and check(causal-memory) == valid" }
  - { description: "The two clients see different orders.", expect: "check(causal-convergence) == invalid" }
  - { description: "The replicas end with different values.", expect: "check(convergence) == invalid" }
  - { description: "If bob writes at 150 ms, all replicas keep his value.", with: { writeTime: 150ms }, expect: 'result(ann, 3) == "hill" and result(bob, 3) == "hill" and check(convergence) == valid' }
  - { description: "Every replica keeps hill, so they agree. ann's write is silently lost.", with: { conflicts: lww }, expect: 'result(ann, 3) == "hill" and result(bob, 3) == "hill" and check(convergence) == valid' }
lesson: ./causal-divergence.md
next: consistency/lww-clock-skew
view: { selected: n1, figure: { kind: history } }
