lightcone: 2
title: A partitioned server rejoins
concept: consensus
summary: Without PreVote, a rejoining server raises the term of all others. With PreVote, the term does not change.
keywords: [PreVote, disruptive server]
# Ongaro's thesis, section 9.6: a server that is partitioned and rejoins raises the term by 0 with PreVote, by 1 or more without.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, preVote: true }
network: { latency: "lognormal(5ms, 0.4)" }
faults:
  - { at: 2s, isolate: follower, for: 4s }
run: { until: 10s }
params:
  preVote: { path: cluster.options.preVote, choices: [true, false] }
  electionTimeout: { path: cluster.options.electionTimeout }
  latency: { path: network.latency, label: one-way latency }
  nodes: { path: cluster.nodes, choices: [5, 7, 9] }
checks: [raft/*]
metrics: [term-increase, max-term, elections, leaders]
claims:
  - description: The term is the same before and after.
    expect: metric(term-increase) == 0
