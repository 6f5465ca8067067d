lightcone: 2
title: With and without PreVote
concept: pairs
summary: A flapping link deposes one leader after another without PreVote, and none with it.
keywords: [PreVote, flapping link, leader churn, side by side]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1, preVote: false, checkQuorum: false }
network: { latency: "lognormal(3ms, 0.3)" }
workload: { clients: 3, rate: 30/s, keys: 1, mix: { read: 50, write: 50 }, until: 11s }
faults:
  - { at: 1s, cut: [[n1, n2, n3, n4], n5], for: 600ms, every: 1s, until: 8s }
run: { until: 12s }
seed: 11
params:
  outage: { path: "faults[0].for", choices: [50ms, 300ms, 600ms], label: duration of each link failure }
checks: [linearizable]
metrics: [elections, latency p99]
pair:
  sides:
    - { name: Without PreVote, description: A timeout starts an election }
    - name: With PreVote
      description: And with CheckQuorum, as in etcd
      with: &prevote { cluster.options.preVote: true, cluster.options.checkQuorum: true }
  outcomes:
    - { label: Elections, metric: elections }
    - { label: p99 latency, metric: latency p99 }
predict:
  question: n5 is about to stop receiving messages. The other four replicas are healthy. In which cluster does n1 remain the leader?
  at: 990ms
  choices: [Only with PreVote, Only without PreVote, Both, Neither]
  answer: 1
  revealAt: 4s
  explanation: Without PreVote, n5's vote requests carry a higher term, which makes the leader step down.
claims:
  - { description: "Without PreVote, there are at least five elections, and the p99 latency is about 300 ms.", expect: "metric(elections) >= 5 and metric(latency p99) > 280ms and metric(latency p99) < 320ms" }
  - { description: "With PreVote, n1 stays the leader, and the p99 latency is about 20 ms.", with: *prevote, expect: "leader() == n1 and metric(elections) == 0 and metric(latency p99) > 18ms and metric(latency p99) < 22ms" }
  - { description: "Each failure is shorter than the election timeout, so there is no election.", with: { outage: 50ms }, expect: "metric(elections) == 0" }
lesson: ./prevote.md
next: pairs/commit-wait
view: { figure: { kind: history, title: Roles, lanes: [replicas], from: 0s, to: 4s } }
