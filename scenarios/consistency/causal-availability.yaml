lightcone: 2
title: Causal consistency and availability
concept: consistency
summary: A causally consistent store faces 16 seconds of crashes, partitions and packet loss. How many requests fail?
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
  policy: { preset: failover, timeout: 200ms }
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
  conflicts: { path: cluster.options.conflicts, choices: [lww, arrival], label: conflict resolution }
  session: { path: workload.session, choices: [token, none], label: session state }
checks: [linearizable: invalid, causal-convergence, convergence, causal/*]
metrics: [operations-ok, operations-fail, operations-info, latency p50, latency p99, stale-reads]
predict:
  question: "Replicas crash, pause and are partitioned, often several at a time. How many of about 1,700 operations fail?"
  at: 1s
  choices: ["About one in five", "About one in fifty", "None"]
  answer: 3
  revealAt: 17s
  explanation: Each client always finds a replica that can respond in time.
claims:
  - { description: "Every request succeeds despite all these faults.", expect: "metric(operations-fail) == 0 and metric(operations-info) == 0" }
  - { description: "Half of the requests take one round trip.", expect: "metric(latency p50) < 15ms" }
  - { description: "The history is causally convergent.", expect: "check(causal-convergence) == valid" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "After the faults end, all replicas converge.", expect: "check(convergence) == valid" }
  - { description: "Of about 1,700 operations, 148 are stale reads.", expect: "metric(operations-ok) > 1650 and metric(operations-ok) < 1750 and metric(stale-reads) == 148" }
  - { description: "Clients that switch replicas now observe violations of causal order, so the causal convergence check fails.", with: { session: none }, expect: "check(causal-convergence) == invalid" }
  - { description: "Replicas hold effects without their causes, although no client notices in this run.", with: { dependencies: false }, expect: "violated(causal/causal-order) and check(causal-convergence) == valid" }
lesson: ./causal-availability.md
next: clocks/clock-skew
view:
  result: "{stale-reads} stale reads"
  figure: { kind: time-series, title: Outcomes, series: [goodput, stale-reads, errors], to: 21s }
