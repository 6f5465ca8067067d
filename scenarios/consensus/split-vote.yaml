lightcone: 2
title: Split vote
concept: consensus
summary: The election timeouts of five Raft nodes differ by at most 2 ms. How long does it take to elect a leader?
keywords: [split vote, randomized timeouts, livelock]
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..152ms, heartbeatInterval: 50ms }
network: { latency: 10ms }
run: { until: 5s }
seed: 2
params:
  electionTimeout: { path: cluster.options.electionTimeout, choices: ["150ms..150ms", "150ms..152ms", "150ms..170ms", "150ms..300ms"], label: election timeout }
  latency: { path: network.latency, choices: [1ms, 2ms, 10ms, 20ms], label: network latency }
checks: [raft/*]
metrics: [time-to-leader, elections, max-term, leaderless, leaders]
predict:
  question: "A failed election is followed by another, with new random timeouts. How many elections does it take to get a leader?"
  choices: ["Two or three", "About ten", "More than 30"]
  answer: 3
  revealAt: 1s
  explanation: All 33 elections in this 5 s run fail.
claims:
  - { description: "No leader is elected in the first 450 ms, and n1 reaches term 3 by 480 ms.", expect: "count(elected, to=450ms) == 0 and term(n1, at=480ms) >= 3" }
  - { description: "No term ever has two leaders.", expect: "check(raft/election-safety) == valid" }
  - { description: "All 33 elections fail, and the first has five candidates.", expect: "metric(elections) == 33 and count(elected) == 0 and candidates(1) == 5" }
  - { description: "Three nodes compete, but one wins the first election.", with: { electionTimeout: 150ms..170ms }, expect: "candidates(1) == 3 and leaders() == 1 and metric(elections) == 1" }
  - { description: "Only one node becomes a candidate, and it wins.", with: { electionTimeout: 150ms..300ms }, expect: "candidates(1) == 1 and leaders() == 1 and metric(elections) == 1" }
lesson: ./split-vote.md
next: consensus/unsynced-entries
view:
  result: "Elections in 5 s: {elections}, leaders: {leaders}"
  figure: { kind: history, title: Roles, from: 0s, to: 1s }
