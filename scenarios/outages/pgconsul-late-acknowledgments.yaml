lightcone: 2
title: A standby acknowledges commits after it has voted
concept: outages
summary: A PostgreSQL replica (standby) votes for a new primary while it is still attached to the old one. The old primary returns and gets commits acknowledged that the winner lacks.
keywords: [pgconsul, PostgreSQL, walreceiver, quorum commit, failover election, lost writes]
services:
  pg:
    program: primary-backup
    nodes: 3
    options: { mode: semi-sync, acks: 1, failover: managed, heartbeatInterval: 200ms }
    # pg3 is slow to apply the reload that stops its WAL receiver.
    nodeOptions: { pg3: { detachDelay: 8s } }
  pgconsul:
    program: failover-manager
    nodes: 3
    options: { manages: pg, coordinator: zookeeper, ttl: 6s, loopInterval: 1s, retryTimeout: 2s, connectTimeout: 500ms, quorum: 2, waitForDetach: false }
    nodeOptions: { pgconsul2: { priority: 2 } }
  zookeeper: { program: single-node, nodes: 1 }
clients:
  app: { calls: pg, count: 2, rate: 10/s, keys: 500, mix: { write: 1 } }
  # A client that stays connected to the old primary.
  job: { calls: pg, target: pg1, rate: 10/s, keys: 500, mix: { write: 1 } }
network: { latency: 1ms }
faults:
  # The primary's host is cut off and its agent is down for 15 s. The database becomes reachable again after the lease has expired.
  - { at: 10s, crash: pgconsul1, for: 15s, label: Agent down }
  - { at: 10s, partition: [[pg1], [pg2, pg3, app, job]], for: 9s, label: pg1 cut off }
run: { until: 40s }
checks: []
metrics: [discarded-writes, writes-ok of job from 19s to 25s, availability of app]
pair:
  sides:
    - { name: As it happened, description: A standby votes as soon as it starts to detach }
    - { name: With the fix, description: A standby votes only after it has detached, with: { services.pgconsul.options.waitForDetach: true } }
  outcomes:
    - { label: Acknowledged commits lost, metric: discarded-writes }
claims:
  - { description: "pg2 wins the election before the old primary returns.", expect: "role(pg2, at=18.9s) == primary" }
  - { description: "The old primary then gets synchronous commits acknowledged by pg3, and they are lost.", expect: "metric(writes-ok of job from 19s to 25s) > 20 and metric(discarded-writes) > 20" }
  - description: The election waits for pg3's receiver to stop. pg3 then has the longest log and wins, so no commit is lost.
    with: { services.pgconsul.options.waitForDetach: true }
    expect: "metric(writes-ok of job from 19s to 25s) > 20 and role(pg3) == primary and metric(discarded-writes) == 0"
view:
  figure: { kind: history, title: Primaries and lost commits, lanes: [pg], annotations: [truncate as discards the end of its log], from: 5s, to: 35s }
