lightcone: 2
title: Flapping link with PreVote
concept: consensus
summary: "The same flapping link, with two Raft options turned on: PreVote and CheckQuorum."
keywords: [PreVote, CheckQuorum, asymmetric partition]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1, preVote: true, checkQuorum: true }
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
  question: "Without these rules, n5's seven outages caused 20 elections. How many do they cause now?"
  at: 1100ms
  choices: ["None", "Seven, one per outage", "Still about 20"]
  answer: 1
  revealAt: 7.5s
  explanation: n5 starts an election only if a majority agrees, and it hears from no node.
claims:
  - { description: "n5's pre-votes fail, so the term does not change.", expect: "metric(max-term) == 1" }
  - { description: "The first leader remains leader for the whole run.", expect: "leader() == n1 and metric(elections) == 0" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "The p99 latency is about 20 ms.", expect: "metric(latency p99) > 18ms and metric(latency p99) < 22ms" }
  - { description: "Without PreVote, n5 forces nearly 30 elections.", with: { preVote: false }, expect: "metric(elections) > 25 and metric(elections) < 30" }
  - { description: "There are still no elections, because the faulty node is not the leader.", with: { checkQuorum: false }, expect: "metric(elections) == 0 and leader() == n1" }
lesson: ./flapping-link-with-prevote.md
next: consensus/crash-vs-pause
view:
  result: "{elections} elections, p99 latency {latency p99}"
  figure: { kind: history, title: Roles, lanes: [replicas] }
