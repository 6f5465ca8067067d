lightcone: 2
title: "Probabilistically bounded staleness: spinning disks"
concept: replication
summary: Latency and freshness of partial quorums, compared with the paper's model.
keywords: [PBS, eventual consistency]
# Bailis et al., VLDB 2012: W, A, R, S are the delays of a write, its acknowledgment, a read and its response, drawn
# independently (the WARS model). n4 stores no data and coordinates; a write completes with the w-th acknowledgment, a
# read with the r-th response. Each key is written once, and read `thinkTime` after the write completes.
cluster:
  nodes: 4
  program: quorum
  options: { n: 3, r: 1, w: 1, placement: first, readRepair: false, timeout: 1000s }
network:
  latency: 0s
  latencyByMessage:
    Write: "mix(38% pareto(1.05ms, 1.51), 62% exponential(5.464480874ms))"
    WriteReply: "mix(91.22% pareto(0.235ms, 10), 8.78% exponential(0.602409639ms))"
    Read: "mix(91.22% pareto(0.235ms, 10), 8.78% exponential(0.602409639ms))"
    ReadReply: "mix(91.22% pareto(0.235ms, 10), 8.78% exponential(0.602409639ms))"
workload: { kind: write-then-read, clients: 1, target: n4, thinkTime: 0s, policy: { preset: failover, timeout: 1000s, deadline: 1000s } }
run: { until: 4s }
params:
  r: { path: cluster.options.r, choices: [1, 2, 3], label: R }
  w: { path: cluster.options.w, choices: [1, 2, 3], label: W }
  thinkTime: { path: workload.thinkTime, choices: ["0s", "1ms", "5ms", "10ms"], label: delay before the read }
checks: []
metrics: [read-latency p50, read-latency p99.9, write-latency p50, write-latency p99.9, fresh-reads]
claims:
  - { description: "More than half of the reads are stale immediately after the write.", expect: "metric(fresh-reads) > 0.41 and metric(fresh-reads) < 0.47" }
