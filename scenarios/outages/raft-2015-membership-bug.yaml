lightcone: 2
title: "Raft, 2015: two removals, two majorities"
concept: outages
summary: Two operators each remove one of four members, at two successive leaders. Both remaining pairs are majorities, and both commit.
keywords: [Raft, Copycat, Hydro, membership change, single-server change, split brain]
cluster:
  nodes: 4
  program: raft
  options: { heartbeatInterval: 100ms, electionTimeout: 1s..2s, membership: single-server, initialLeader: n1, bug: change-before-commit }
  # n2 has the shortest timeout, so the time of its election is known: 2.008 s.
  nodeOptions: { n2: { electionTimeout: 1s } }
  disk: { fsyncLatency: 1ms }
network: { latency: 2ms }
workload:
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 3s, client: c2, write: [x, 2] }
    - { at: 7s, client: c1, read: x }
faults:
  # The first operator's change reaches no follower.
  - { at: 1050ms, partition: [[n1], [n2, n3, n4]], for: 959ms, label: n1 cut off }
  - { at: 1.1s, admin: n1, command: remove-member, target: n4, label: n4 removed }
  # The partition shifts between the election of n2 and the arrival of its first entry.
  - { at: 2009ms, partition: [[n1, n3], [n2, n4]], label: Split into pairs }
  - { at: 2.1s, admin: n2, command: remove-member, target: n1, label: n1 removed }
run: { until: 9s }
checks: [linearizable: invalid, raft/*, raft/leader-completeness: invalid, raft/state-machine-safety: invalid]
metrics: [stale-reads, leaders]
pair:
  sides:
    - { name: As it happened, description: "Each leader has 2 of its 3 members, so c1 misses c2's write" }
    - { name: With the fix, description: A new leader must first commit an entry, with: &fix { cluster.options.bug: none } }
  outcomes:
    - { label: Stale reads, metric: stale-reads }
    - { label: Consistent, check: linearizable }
claims:
  - description: n1 and n2 both lead, and commit different entries at the same index.
    expect: role(n1) == leader and role(n2) == leader and violated(raft/state-machine-safety)
  - description: n2 acknowledges a write of 2, and n1 later returns 1.
    expect: outcome(c2, 1) == ok and result(c1, 2) == 1
  - description: With the fix, n2 rejects the second removal and cannot commit the write, so the history is linearizable.
    with: *fix
    expect: count(configuration) == 1 and outcome(c2, 1) == info and check(linearizable) == valid and check(raft/state-machine-safety) == valid
view:
  figure: { kind: history, title: Two leaders and their clients, lanes: [n1, c1, n2, c2], from: 2.5s, to: 8s }
