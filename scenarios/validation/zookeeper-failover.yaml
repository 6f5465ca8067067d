lightcone: 2
title: ZooKeeper leader failover
concept: consensus
summary: Peers detect a killed leader immediately, and a stopped one after ten seconds of silence. Compared with measured failovers.
keywords: [ZooKeeper failover time, syncLimit, tickTime]
# ZooKeeper's defaults, by the administrator's guide: tickTime is 2000 ms and syncLimit 5 ticks, so a follower closes a connection
# that was silent for 10 s. The leader pings twice a tick. A peer without a leader waits 200 ms in case a better candidate
# shows up, and resends its vote at the same interval (finalizeWait and minNotificationInterval in FastLeaderElection). Raft's peers
# start an election instead, after 200 to 400 ms.
# Measured with 3.8.0, until it served again: killed 460 ms (369 to 1170), stopped 9.9 s (9.3 to 10.3). Only the election is
# simulated. ZooKeeper's new leader also starts a server and brings its followers up to date, so it takes longer than this.
cluster:
  nodes: 3
  program: raft
  options: { electionTimeout: 10200ms..10400ms, disconnectTimeout: 200ms..400ms, heartbeatInterval: 1s, initialLeader: n1 }
  disk: { fsyncLatency: 1ms }
network: { latency: "uniform(0.1ms, 0.3ms)", connections: { timeout: 10s } }
faults:
  - { at: "uniform(2s, 3s)", crash: n1 }
run: { until: 30s }
checks: [raft/election-safety]
metrics: [time-to-leader, term-increase]
claims:
  - { description: "A new leader is elected.", expect: "metric(leaders) == 2" }
