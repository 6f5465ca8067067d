lightcone: 2
title: Replicated stores under faults
concept: consistency
summary: Eleven stores run one workload under seven conditions. When most clients are cut off from the majority, none is both linearizable and available.
keywords: [compare stores, CAP, PACELC, databases, trade-off study]
cluster: { nodes: 5, program: raft, options: { initialLeader: n1 }, disk: { fsyncLatency: 1ms } }
network: { latency: "lognormal(5ms, 0.4)" }
workload:
  clients: 4
  rate: 80/s
  mix: { read: 60, write: 40 }
  keys: 24
  keyDistribution: zipf(1)
  target: leader-hint
  policy: { preset: failover, timeout: 250ms, deadline: 1s }
  from: 1s
  until: 8500ms
run: { until: 12s }
checks: [linearizable, sequential, causal-memory, causal-convergence, causal, pram, writes-follow-reads, monotonic-reads, monotonic-writes, read-your-writes]
claims:
  - { description: "Without faults, Raft serves every request.", expect: "metric(availability) == 1" }
study:
  question: Which guarantees does each store keep, and at what cost in availability and latency?
  seeds: 3
  candidates:
    single node: { description: "One copy, and no backup.", cluster.program: single-node, cluster.options: {} }
    asynchronous backups:
      description: The primary responds, and then replicates. Failover has no fencing.
      cluster.program: primary-backup
      cluster.options: { mode: async, fencing: false }
    fenced backups:
      description: Two backups acknowledge each write, and failover is fenced.
      cluster.program: primary-backup
      cluster.options: { mode: semi-sync, fencing: true }
    chain replication: { description: Writes pass through four servers. The tail responds., cluster.program: chain, cluster.options: {} }
    Raft: { description: A majority agrees on one log. }
    Multi-Paxos: { description: A majority agrees on each slot., cluster.program: multi-paxos }
    ABD:
      description: Each operation queries a majority, and then updates a majority.
      cluster.program: abd
      cluster.options: {}
      workload.target: sticky
    strict quorum:
      description: R = W = 2 of 3. The last write wins.
      cluster.program: quorum
      cluster.options: { n: 3, r: 2, w: 2 }
      workload.target: sticky
    sloppy quorum:
      description: R = W = 1 of 3, with fallback replicas.
      cluster.program: quorum
      cluster.options: { n: 3, r: 1, w: 1, sloppy: true, hintedHandoff: true, antiEntropyInterval: 500ms }
      workload.target: sticky
    causal:
      description: Any replica responds. Writes become visible after their dependencies.
      cluster.program: causal
      cluster.options: {}
      workload.target: sticky
    multi-leader:
      description: Any replica responds. Timestamps resolve conflicts.
      cluster.program: multi-leader
      cluster.options: { crdt: lww-register, clock: physical }
      workload.target: sticky
  scenarios:
    no fault:
      description: A write that waits for other replicas is slower than on a single node.
      minimize: write-latency p50
    node crash:
      description: The first replica, which is the initial leader, is down from 3 s to 7 s.
      faults: [{ at: 3s, crash: n1, for: 4s }]
      overrides: { chain replication: { faults: [{ at: 3s, crash: n2, for: 4s }] } }
      maximize: &during availability from 3s to 7s
      minimize: lost-updates
    minority partition:
      description: Two replicas and one client are cut off from 3 s to 7 s.
      faults: [{ at: 3s, partition: [[n1, n2, n3, c1, c2, c3], [n4, n5, c4]], for: 4s }]
      maximize: *during
      minimize: lost-updates
    majority partition:
      description: Three of the four clients reach only the first two replicas from 3 s to 7 s.
      faults: [{ at: 3s, partition: [[n1, n2, c1, c2, c3], [n3, n4, n5, c4]], for: 4s }]
      maximize: *during
      minimize: lost-updates
    one-way partition:
      description: The first replica's messages to the others are dropped from 3 s to 7 s.
      faults: [{ at: 3s, cut: { from: n1, to: [n2, n3, n4, n5] }, for: 4s }]
      overrides: { chain replication: { faults: [{ at: 3s, cut: { from: n2, to: [n1, n3, n4, n5] }, for: 4s }] } }
      maximize: *during
      minimize: lost-updates
    slow replica:
      description: The second replica's messages take 100 ms longer from 3 s to 7 s.
      faults: [{ at: 3s, slow-link: [n2, all], add: 100ms, for: 4s }]
      maximize: *during
      minimize: latency mean from 3s to 7s
    clock skew:
      description: The second replica's clock is 400 ms ahead.
      with: { cluster.clocks: { n2: { offset: 400ms } } }
      minimize: lost-updates
