lightcone: 2
title: Flapping link
concept: consensus
summary: One Raft follower can send messages but often cannot receive them. Does that affect a healthy leader?
keywords: [asymmetric partition, disruptive server, leader churn]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1, preVote: false, checkQuorum: false }
network: { latency: "lognormal(3ms, 0.3)" }
workload: { clients: 3, rate: 30/s, mix: { read: 50, write: 50 }, keys: 1, until: 11s }
faults:
  - { at: 1s, cut: [[n1, n2, n3, n4], n5], for: 600ms, every: 1s, until: 8s }
run: { until: 12s }
seed: 11
params:
  preVote: { path: cluster.options.preVote, choices: [false, true], label: PreVote }
  checkQuorum: { path: cluster.options.checkQuorum, choices: [false, true], label: CheckQuorum }
checks: [linearizable, raft/*]
metrics: [elections, max-term, leaders, leaderless, latency p99, operations-info]
predict:
  question: "n5 no longer hears from n1. The other three nodes still do. What happens to the leader, n1?"
  at: 1100ms
  choices: ["It remains the leader", "n5 replaces it", "It steps down, but n5 does not win"]
  answer: 3
  revealAt: 1400ms
  explanation: n5's higher term reaches n1, but no vote reaches n5.
claims:
  - { description: "n5's elections force the term above 7.", expect: "metric(max-term) > 7" }
  - { description: "Healthy leaders are deposed: there are at least five elections.", expect: "metric(elections) >= 5" }
  - { description: "The history is still linearizable.", expect: "check(linearizable) == valid" }
  - { description: "There are 20 elections between 1 s and 8 s, and the p99 latency is about 300 ms.", expect: "metric(elections, from=1s, to=8s) == 20 and metric(latency p99) > 280ms and metric(latency p99) < 320ms" }
  - { description: "The cluster recovers after the last cut.", expect: "metric(recovered) == 1" }
  - { description: "n1 steps down at n5's first election, but n5 never becomes the leader.", expect: "role(n1, at=1.2s) == follower and metric(leaders of n5) == 0" }
  - { description: "There are no elections, and the p99 latency falls to about 20 ms.", with: { preVote: true }, expect: "metric(elections) == 0 and metric(latency p99) > 18ms and metric(latency p99) < 22ms" }
lesson: ./flapping-link.md
next: consensus/flapping-link-with-prevote
view:
  result: "{elections} elections, p99 latency {latency p99}"
  figure: { kind: history, title: Roles, lanes: [replicas] }
