lightcone: 2
title: Dueling proposers
concept: consensus
summary: Two Paxos nodes propose different values at nearly the same time. No node crashes, and no message is lost.
keywords: [Paxos livelock, dueling proposers, FLP impossibility, backoff]
cluster:
  nodes: 5
  program: multi-paxos
  options: { proposers: any, backoff: 0s }
network: { latency: 5ms, latencyByMessage: { Accept: 30ms } }
workload:
  clients: 2
  policy: { preset: failover, deadline: 20s, timeout: 20s }
  overrides: { c1: { target: n1 }, c2: { target: n5 } }
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 120ms, client: c2, write: [x, 2] }
run: { until: 3s }
seed: 1
params:
  backoff: { path: cluster.options.backoff, choices: ["0s", "20ms", "exponential(50ms)"], label: backoff }
  accept: { path: network.latencyByMessage.Accept, choices: ["5ms", "30ms"], label: latency of Accept }
checks: [multi-paxos/*]
metrics: [elections, operations-ok, messages]
predict:
  question: "n1 proposes a value, and n5 proposes another 20 ms later. A rejected proposer retries immediately. Which value is chosen first?"
  at: 100ms
  choices: ["n1's, which came first", "n5's, with the higher ballot", "Neither"]
  answer: 3
  revealAt: 400ms
  explanation: Each completes phase 1 just before the other's phase 2 messages arrive.
claims:
  - { description: "Neither write completes in three seconds.", expect: "metric(operations-ok) == 0" }
  - { description: "More than 60 ballots have been prepared.", expect: "count(prepare) > 60 and metric(elections) > 60" }
  - { description: "The proposers complete phase 1 more than 60 times.", expect: "count(elected) > 60" }
  - { description: "No value is chosen for any slot.", expect: "count(commit) == 0" }
  - { description: "Safety holds: no slot has two values.", expect: "check(multi-paxos/agreement) == valid" }
  - { description: "Both writes succeed, and only three ballots are used.", with: { backoff: "exponential(50ms)" }, expect: "metric(operations-ok) == 2 and metric(elections) == 3" }
  - { description: "n1 finishes before n5 can interrupt it. Both writes succeed.", with: { accept: 5ms }, expect: "metric(operations-ok) == 2 and metric(elections) == 2" }
lesson: ./dueling-proposers.md
next: consensus/random-nemesis
view:
  result: "{elections} ballots in 3 s, {operations-ok} of 2 writes done"
  selected: n1
  from: 90ms
  to: 400ms
  figure: { kind: history, title: Proposals, lanes: [n1, n5], from: 90ms, to: 400ms }
