lightcone: 2
title: Commit latency
concept: consensus
summary: With exponential round trips, the mean commit latency is an order statistic of the majority.
keywords: [commit latency, order statistics]
# The leader's own disk counts, so of n servers the ((n-1)/2)-th fastest of n-1 followers decides: for n = 5 and round trips
# of exponential(1) that is 1/4 + 1/3 = 0.583. The whole round trip is on the outbound link, the client is next to the leader, and
# the next write waits until the slowest follower has almost certainly responded, so a write's latency is its commit latency.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 100h..200h, heartbeatInterval: 50h, initialLeader: n1 }
network:
  latency: 0
  links:
    - { from: n1, to: replicas, latency: exponential(1s) }
workload: { clients: 1, thinkTime: 40s, mix: { write: 1 }, target: n1, policy: { preset: failover, timeout: 1h, deadline: 1h } }
run: { until: 40000s }
params:
  nodes: { path: cluster.nodes, choices: [3, 5, 7, 9] }
  latency: { path: "network.links[0].latency", label: round trip }
checks: [linearizable, raft/*]
metrics: [write-latency mean, write-latency p50, write-latency p99, writes-ok]
claims:
  - description: Every write succeeds.
    expect: metric(operations-ok) >= metric(operations) - 1
  - description: The mean is near the order statistic of 583 ms.
    expect: metric(write-latency mean) > 540ms and metric(write-latency mean) < 630ms
