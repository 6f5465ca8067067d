lightcone: 2
title: Split vote
concept: consensus
summary: All five nodes time out at nearly the same time, and each votes for itself.
keywords: [split vote, randomized timeouts, livelock]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..152ms, heartbeatInterval: 50ms }
network: { latency: 10ms }
run: { until: 5s }
seed: 2
params:
  electionTimeout: { path: cluster.options.electionTimeout, choices: ["150ms..150ms", "150ms..152ms", "150ms..170ms", "150ms..300ms"] }
  latency: { path: network.latency, choices: [1ms, 2ms, 10ms, 20ms] }
checks: [raft/*]
metrics: [time-to-leader, elections, max-term, leaderless]
predict:
  question: Every node times out within 2 ms of the others, and a message takes 10 ms. How does the first election end?
  choices: [n1 wins because it is first, "Every node votes for itself, and none wins", The two fastest split the votes, It never ends]
  answer: 2
  explanation: By the time the first vote request arrives, every node has already voted for itself. A node votes only once per term.
claims:
  - { description: "No leader is elected in the first 450 ms, and n1 reaches term 3 by 480 ms.", expect: "count(elected, to=450ms) == 0 and term(n1, at=480ms) >= 3" }
  - { description: "No term ever has two leaders.", expect: "check(raft/election-safety) == valid" }
lesson: ./split-vote.md
next: consensus/unsynced-entries
view: { figure: { kind: history, title: Roles, from: 0s, to: 1500ms } }
