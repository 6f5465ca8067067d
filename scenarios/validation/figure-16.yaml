lightcone: 2
title: Raft leader failover time
concept: consensus
summary: The time to detect and replace a crashed leader, by election timeout range. This is Figure 16 of the Raft paper.
keywords: [failover time, election timeout]
# Ongaro & Ousterhout 2014, section 9.3. The leader crashes at a random point in its heartbeat interval, which is half of the
# shortest timeout (600 ms is a whole number of intervals); its heartbeats reach all followers together. The survivors' logs all
# differ in length, so that the two shortest cannot win. They never catch up, because their responses do not reach the leader.
# The fsync latencies are fitted to the paper's curves, not measured: a candidate's own vote, a vote for another, a new term.
cluster:
  nodes: 5
  program: raft
  options:
    electionTimeout: 150ms..200ms
    heartbeatInterval: 50%
    initialLeader: n1
    initialLog: [4, 4, 3, 2, 1]
    candidateSync: uniform(0.15ms, 8ms)
    voteSync: uniform(3.5ms, 8.5ms)
  disk: { fsyncLatency: 1ms }
network: { latency: "uniform(0.1ms, 0.4ms)" }
faults:
  - { at: 0s, cut: [[n3, n4, n5], n1] }
  - { at: "uniform(0ms, 600ms)", crash: n1 }
run: { until: 8s }
params:
  electionTimeout:
    path: cluster.options.electionTimeout
    choices: [150ms..151ms, 150ms..155ms, 150ms..175ms, 150ms..200ms, 150ms..300ms, 12ms..24ms, 25ms..50ms, 50ms..100ms, 100ms..200ms]
    label: election timeout
  heartbeatInterval: { path: cluster.options.heartbeatInterval }
  latency: { path: network.latency, label: one-way latency }
checks: [raft/election-safety]
metrics: [time-to-leader-known, time-to-leader, elections, split-votes]
claims:
  - description: Only the two with the longest logs can be elected first, and with this seed one of them leads in the end.
    expect: leader() == n2 or leader() == n3
