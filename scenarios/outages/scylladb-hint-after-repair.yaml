lightcone: 2
title: "ScyllaDB: a hint brings back a deleted row"
concept: outages
summary: The replicas forget that a row was deleted. A node then delivers an old write that it had kept, and the row is back.
keywords: [ScyllaDB, Cassandra, hinted handoff, tombstone, repair, gc_grace_seconds, data resurrection]
cluster:
  nodes: 4 # n1 to n3 are the replicas of the row. n4 coordinates the write and stores the hint.
  program: quorum
  options:
    n: 3
    r: 2
    w: 2
    placement: first
    hintedHandoff: true
    hintTtl: 10s # gc_grace_seconds, scaled down from its default of 10 days
    tombstoneGc: repair
network: { latency: 1ms..3ms }
workload:
  clients: [writer, app]
  overrides: { writer: { target: n4 }, app: { target: n2 } }
  script:
    - { at: 2s, client: writer, write: [p, 1] }
    - { at: 5s, client: app, delete: p }
    - { at: 7s, client: app, read: p }
    - { at: 10s, client: app, read: p }
    - { at: 17s, client: app, read: p }
faults:
  - { at: 1s, crash: n2, for: 3s }
  - { at: 3s, crash: n4, for: 5s }
  - { at: 6s, admin: n2, command: repair, label: Repair } # the operator's routine repair
run: { until: 18s }
checks: [quorum/*, linearizable: invalid]
metrics: [stale-reads]
pair:
  sides:
    - { name: As it happened, description: A repair purges the tombstone }
    - name: With the fix
      description: The tombstone lives as long as a hint
      with: &fix { cluster.options.tombstoneGc: timeout, cluster.options.tombstoneTtl: 10s }
  outcomes:
    - { label: Stale reads, metric: stale-reads }
    - { label: Consistent, check: linearizable }
claims:
  - description: n4 stores a hint, and the repair purges the tombstone on all three replicas while n4 is down.
    expect: count(hint, to=3s) == 1 and count(repair) == 1 and count(forget, from=6s, to=7s) == 3
  - description: The row stays deleted until n4 replays the hint, which has not expired. Then it is back.
    expect: result(app, 2) == none and count(handoff, from=8s) == 1 and result(app, 3) == 1 and result(app, 4) == 1
  - description: If the tombstone outlives the hint, the same replay changes nothing, even after the purge.
    with: *fix
    expect: count(handoff, from=8s) == 1 and count(forget, from=15s) == 3 and outcome(app, 4) == ok and check(linearizable) == valid
view: { figure: { kind: history, title: "A write, its deletion and three reads", lanes: [clients, n1, n4], annotations: [hint as stores a hint, forget as purges the tombstone, handoff as replays the hint] } }
