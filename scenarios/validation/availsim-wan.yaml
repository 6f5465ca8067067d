lightcone: 2
title: Electing a leader across a wide-area network
concept: consensus
summary: Time to elect a leader over links of 30 to 40 ms, compared with the simulator of Ongaro's thesis.
keywords: [election time, WAN]
# Ongaro's thesis, chapter 9 (AvailSim, WAN): five servers, the leader has failed, timers fresh. Mean 429.9, median 409.5,
# p99 836 ms; with one more server down (down: 1) 468.6, 423.3, 1029.
cluster:
  nodes: 5
  initiallyDown: 0
  program: raft
  options: { electionTimeout: 300ms..600ms, heartbeatInterval: 250ms }
network: { latency: "uniform(30ms, 40ms)" }
run: { until: 10s }
params:
  electionTimeout: { path: cluster.options.electionTimeout }
  latency: { path: network.latency, label: one-way latency }
  nodes: { path: cluster.nodes, choices: [3, 5, 7, 9] }
  initiallyDown: { path: cluster.initiallyDown, range: [0, 4], label: servers down }
checks: [raft/election-safety]
metrics: [time-to-leader, elections, split-votes]
claims:
  - description: A leader is elected within ten seconds.
    expect: metric(leaders) >= 1
