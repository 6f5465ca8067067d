lightcone: 2
title: A store that answers under every fault
concept: consistency
summary: Crashes, partitions and lossy links for 16 seconds. Every request is answered, and causality holds.
keywords: [high availability, causal consistency, chaos testing]
cluster:
  nodes: 5
  program: causal
  disk: { fsyncLatency: "uniform(1ms, 4ms)" }
network: { latency: "lognormal(5ms, 0.4)" }
workload:
  clients: 5
  thinkTime: exponential(40ms)
  keys: 3
  mix: { read: 60, write: 40 }
  target: random
  session: token
  timeout: 200ms
  until: 21s
nemesis:
  kinds: [crash, partition, pause, isolate, cut, slow-link, packet-loss]
  every: exponential(700ms)
  for: exponential(700ms)
  from: 1s
  quietPeriod: 6s
run: { until: 23s }
seed: 1
params:
  dependencies: { path: cluster.options.dependencies, choices: [true, false], label: wait for dependencies }
  conflicts: { path: cluster.options.conflicts, choices: [lww, arrival], label: of concurrent writes stays }
  session: { path: workload.session, choices: [token, none], label: what a session carries }
checks: [linearizable: invalid, causal-convergence, convergence, causal/*]
metrics: [operations-ok, operations-fail, operations-info, latency p50, latency p99, stale-reads]
claims:
  - { description: "Every request is answered under all these faults.", expect: "metric(operations-fail) == 0 and metric(operations-info) == 0" }
  - { description: "Half of them take one round trip.", expect: "metric(latency p50) < 15ms" }
  - { description: "The history is causally convergent.", expect: "check(causal-convergence) == valid" }
  - { description: "It is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "After the faults all replicas are equal.", expect: "check(convergence) == valid" }
lesson: ./causal-availability.md
next: clocks/clock-skew
