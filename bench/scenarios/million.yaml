lightcone: 2
title: A million events
concept: consensus
summary: Five nodes of Raft and five clients, with trouble now and then, for about 1,000,000 events.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms }
  disk: { fsyncLatency: "uniform(1ms, 4ms)" }
network: { latency: "lognormal(5ms, 0.4)", loss: 0.002 }
workload: { clients: 5, rate: 100/s, keys: 10 }
nemesis:
  kinds: [crash, partition, pause, isolate]
  every: exponential(8s)
  for: exponential(1500ms)
  from: 2s
run: { until: 660s }
seed: 1
checks: [raft/*]
