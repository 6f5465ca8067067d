lightcone: 2
title: First election
concept: consensus
summary: Five Raft nodes start without a leader. Randomized timeouts decide which of them asks for votes first.
keywords: [leader election, majority vote, Raft, etcd]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms }
network: { latency: "lognormal(10ms, 0.3)" }
run: { until: 1s }
seed: 3
params:
  electionTimeout: { path: cluster.options.electionTimeout, choices: ["150ms..300ms", "150ms..155ms", "150ms..150ms", "600ms..900ms"], label: election timeout }
  latency: { path: network.latency, choices: ["1ms", "lognormal(10ms, 0.3)", "lognormal(40ms, 0.3)"], label: network latency }
checks: [raft/*]
metrics: [time-to-leader, time-to-leader-known, elections, max-term, messages, leaders]
predict:
  question: "How many votes does a candidate need to become the leader of five nodes?"
  choices: ["More than any other candidate", "3, including its own", "3, besides its own", "All 5"]
  answer: 2
  explanation: The candidate's own vote and two more are a majority.
claims:
  - { description: "There is exactly one leader at the end.", expect: "leaders() == 1" }
  - { description: "It took one election, in term 1.", expect: "metric(elections) == 1 and metric(max-term) == 1" }
  - { description: "A leader is elected within 350 ms of the start.", expect: "metric(time-to-leader) < 350ms" }
  - { description: "No leader is elected before the minimum election timeout.", expect: "metric(time-to-leader) >= 150ms" }
  - { description: "The other nodes learn of the leader one message delay later.", expect: "metric(time-to-leader-known) > metric(time-to-leader)" }
  - { description: "With a latency of about 40 ms, three nodes become candidates, and one wins term 1.", with: { latency: "lognormal(40ms, 0.3)" }, expect: "candidates(1) == 3 and leaders() == 1 and metric(max-term) == 1" }
  - { description: "The nodes time out together and split the votes. Six elections produce no leader.", with: { electionTimeout: 150ms..155ms }, expect: "count(elected) == 0 and metric(elections) == 6" }
lesson: ./first-election.md
next: consensus/split-vote
view:
  result: "Elections in 1 s: {elections}, leaders: {leaders}"
  figure: { kind: history, title: Roles and votes, annotations: [vote], from: 100ms, to: 400ms }
