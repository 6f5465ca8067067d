lightcone: 2
title: "NebulaGraph: a lease on the wall clock"
concept: outages
summary: The leader's wall clock steps back, which extends its lease. It keeps serving reads after the others have elected a new leader.
keywords: [NebulaGraph, lease read, wall clock, clock step, ReadIndex, Raft]
cluster:
  nodes: 3
  program: raft
  options: { heartbeatInterval: 100ms, electionTimeout: 1s..2s, reads: lease, initialLeader: n1 }
network: { latency: 1ms }
workload:
  clients: 2
  rate: 40/s
  mix: { read: 50, write: 50 }
  keys: 5
  overrides: { c1: { target: n1 } }
faults:
  # The leader is cut off, and its clock steps back while its last lease is still valid.
  - { at: 5s, partition: [[n1, c1], [n2, n3, c2]], for: 10s, label: n1 cut off }
  - { at: 5.2s, clock-step: n1, by: -30s, label: Clock steps back }
run: { until: 20s }
checks: [linearizable: invalid, raft/*]
metrics: [stale-reads, leaders]
pair:
  sides:
    - { name: As it happened, description: Reads rely on a lease }
    - { name: With the fix, description: Reads use ReadIndex, with: &fix { cluster.options.reads: read-index } }
  outcomes:
    - { label: Stale reads, metric: stale-reads }
    - { label: Consistent, check: linearizable }
claims:
  - description: Long after its lease should have ended, n1 serves stale reads next to the new leader.
    expect: leaders(at=14s) == 2 and metric(stale-reads of c1 from 10s to 15s) > 30
  - description: Without the clock step, the lease ends in time.
    with: { "faults[1].by": -1ms }
    expect: leaders(at=14s) == 2 and metric(stale-reads) == 0
  - description: With ReadIndex, n1 cannot confirm its leadership, so no read is stale.
    with: *fix
    expect: leaders(at=14s) == 2 and metric(stale-reads) == 0 and check(linearizable) == valid
view:
  figure: { kind: time-series, title: Stale reads so far, series: [stale-reads], cumulative: true, interval: 1s }
