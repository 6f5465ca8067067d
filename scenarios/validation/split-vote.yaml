lightcone: 2
title: Split vote probability
concept: consensus
summary: The probability of a split vote, compared with the formula of Ongaro's thesis.
keywords: [split vote, election timeout]
# Ongaro's thesis, section 9.2. Of n servers, s are up; a vote is split when c = s - floor(n/2) + 1 or more of them time
# out within one latency l (a fraction of the timeout range) of the first: P = sum over k from c - 1 to s of
# C(s,k) l^k (1-l)^(s-k). Here the range is 150 ms, so 15 ms is l = 0.1. The mean of first-election-split over seeds is P.
cluster:
  nodes: 5
  initiallyDown: 1
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 100ms }
network: { latency: 15ms }
run: { until: 2s }
params:
  latency: { path: network.latency, range: [0ms, 75ms], label: one-way latency }
  electionTimeout: { path: cluster.options.electionTimeout }
  nodes: { path: cluster.nodes, choices: [3, 5, 7, 9] }
  initiallyDown: { path: cluster.initiallyDown, range: [0, 4] }
checks: [raft/election-safety]
metrics: [first-election-split, time-to-leader, elections, split-votes]
claims:
  - description: No two nodes ever lead in one term, however the vote is split.
    expect: check(raft/election-safety) == valid
