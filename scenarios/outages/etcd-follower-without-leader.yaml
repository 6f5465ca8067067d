lightcone: 2
title: "etcd: a follower that cannot reach the leader"
concept: outages
summary: The link between the leader z and the follower y fails. With the third member, x, the leader keeps its majority, so y serves no client until the link returns.
keywords: [etcd, partial partition, CheckQuorum, leader stickiness, Raft]
cluster:
  nodes: [x, y, z]
  program: raft
  # etcd 3.2 has CheckQuorum but no PreVote.
  options: { heartbeatInterval: 100ms, electionTimeout: 1s..2s, tick: 100ms, checkQuorum: true, forwarding: { timeout: 7s }, initialLeader: z }
network: { latency: 1ms }
workload:
  clients: [at-x, at-y, at-z]
  rate: 30/s
  mix: { read: 50, write: 50 }
  keys: 100
  # Each client knows only its local member, and does not retry.
  policy: { timeout: 8s }
  overrides: { at-x: { target: x }, at-y: { target: y }, at-z: { target: z } }
faults:
  # x still reaches both of the others.
  - { at: 10s, partition: [[y], [z]], for: 50s, label: y cannot reach the leader }
run: { until: 70s }
checks: [linearizable, raft/*]
metrics: [availability of at-y from 30s to 50s, availability of at-x from 30s to 50s, leaders, max-term]
pair:
  sides:
    - { name: As it happened, description: x ignores the elections of y }
    - { name: With the fix, description: "No CheckQuorum, as in etcd 2.2", with: &fix { cluster.options.checkQuorum: false } }
  outcomes:
    - { label: Served at y from 30 s to 50 s, metric: availability of at-y from 30s to 50s }
    - { label: Consistent, check: linearizable }
claims:
  - description: y keeps starting elections, but z remains the leader of term 1.
    expect: term(y, at=59s) > 20 and leader(at=59s) == z and term(x, at=59s) == 1
  - description: No request succeeds at y, while all do at x.
    expect: metric(availability of at-y from 30s to 50s) == 0 and metric(availability of at-x from 30s to 50s) == 1
  - description: Without CheckQuorum, the leadership moves to x, which reaches both others, and y serves its client again.
    with: *fix
    expect: leader(at=59s) == x and metric(availability of at-y from 30s to 50s) > 90%
view:
  figure: { kind: time-series, title: Goodput by member, series: [goodput of at-y as Client of y, goodput of at-x as Client of x], interval: 2s }
