lightcone: 2
title: etcd leader failover
concept: consensus
summary: Time until five etcd servers with default settings have a new leader, compared with 180 measured failovers.
keywords: [etcd failover time, etcd election timeout]
# etcd counts its timeouts in ticks of one heartbeat, 100 ms, and each process ticks at its own phase. A follower waits for
# 10 to 19 ticks. The first to reach 10 requests votes while others have counted 9 since the same heartbeat: for
# them the dead leader's lease has not expired, so they ignore the request (CheckQuorum). If no other candidate follows soon,
# the election takes a second term, and about a second more. PreVote is the default from etcd 3.5 on.
# The latency is that of a loopback interface, and fsync is much shorter than a heartbeat. Neither affects the result.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 1s..2s, heartbeatInterval: 100ms, tick: 100ms, checkQuorum: true, preVote: false, initialLeader: n1 }
  disk: { fsyncLatency: 1ms }
network: { latency: "uniform(0.1ms, 0.3ms)" }
faults:
  - { at: "uniform(1s, 1.1s)", crash: n1 }
run: { until: 7s }
params:
  preVote: { path: cluster.options.preVote, choices: [false, true], label: PreVote }
  checkQuorum: { path: cluster.options.checkQuorum, choices: [true, false], label: CheckQuorum }
  tick: { path: cluster.options.tick, choices: [1ms, 10ms, 50ms, 100ms] }
checks: [raft/election-safety]
metrics: [time-to-leader, term-increase, elections]
claims:
  - { description: "A new leader is elected, no earlier than 9 ticks after the last heartbeat.", expect: "metric(leaders) == 2 and metric(time-to-leader) > 800ms" }
