lightcone: 2
title: Flapping link
concept: consensus
summary: A node that can send but not receive messages repeatedly deposes healthy leaders.
keywords: [asymmetric partition, disruptive server, leader churn]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1, preVote: false, checkQuorum: false }
network: { latency: "lognormal(3ms, 0.3)" }
workload: { clients: 3, rate: 30/s, keys: 1, until: 11s }
faults:
  - { at: 1s, cut: [[n1, n2, n3, n4], n5], for: 600ms, every: 1s, until: 8s }
run: { until: 12s }
seed: 11
params:
  preVote: { path: cluster.options.preVote, choices: [false, true], label: PreVote }
  checkQuorum: { path: cluster.options.checkQuorum, choices: [false, true], label: CheckQuorum }
checks: [linearizable, raft/*]
metrics: [elections, max-term, leaders, leaderless, latency p99, operations-info]
claims:
  - { description: "n5's elections force the term above 7.", expect: "metric(max-term) > 7" }
  - { description: "Healthy leaders are deposed: there are at least five elections.", expect: "metric(elections) >= 5" }
  - { description: "The history is still linearizable.", expect: "check(linearizable) == valid" }
  - { description: "There are 20 elections between 1 s and 8 s, and the p99 latency is about 300 ms.", expect: "metric(elections, from=1s, to=8s) == 20 and metric(latency p99) > 280ms and metric(latency p99) < 320ms" }
  - { description: "The cluster recovers after the last cut.", expect: "metric(recovered) == 1" }
lesson: ./flapping-link.md
next: consensus/flapping-link-with-prevote
view: { figure: { kind: history, title: Roles, lanes: [replicas] } }
