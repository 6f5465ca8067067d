lightcone: 2
title: "etcd: a lock that outlives its lease"
concept: outages
summary: Five processes update shared state under an etcd lock. A paused holder loses its lease without noticing, and its late write erases the updates of the others.
keywords: [etcd, Jepsen, distributed lock, lease, fencing token, process pause, lost update]
services:
  workers:
    replicas: 5
    locks: { state: { store: etcd, ttl: 2s, renewInterval: 600ms, retryInterval: 200ms, fencing: false } }
    endpoints:
      # Reads the state, waits for up to 2 s, and writes it back.
      add: { lock: state, steps: { update: db, steps: { serviceTime: 0s..2s } } }
  etcd: { program: raft, nodes: 3 }
  db: { program: single-node, nodes: 1 }
clients:
  jepsen:
    calls: workers
    count: 5
    thinkTime: exponential(500ms)
    keys: 1
    policy: { timeout: 2min }
    overrides: { jepsen1: { target: workers1 }, jepsen2: { target: workers2 }, jepsen3: { target: workers3 }, jepsen4: { target: workers4 }, jepsen5: { target: workers5 } }
faults:
  # The trigger.
  - { at: 5s, every: 5s, until: 115s, pause: [workers.random, workers.random], for: 4s, label: Pause }
run: { until: 2min }
checks: [mutual-exclusion: invalid, no-lost-updates: invalid]
metrics: [lost-increments, operations-ok, operations-fail]
pair:
  sides:
    - { name: As it happened, description: The lock alone guards the state }
    - { name: With the fix, description: The state checks a fencing token, with: &fix { services.workers.locks.state.fencing: true } }
  outcomes:
    - { label: Updates lost, metric: lost-increments }
    - { label: Acknowledged updates, metric: operations-ok }
    - { label: Late writes rejected, metric: operations-fail }
claims:
  - { description: "Two processes hold the lock at the same time, and acknowledged updates are lost, although no update fails.", expect: "count(lock-takeover) > 0 and violated(mutual-exclusion) and violated(no-lost-updates) and metric(lost-increments) > 0 and metric(operations-fail) == 0" }
  - { description: "With fencing, the late writes are rejected, and no acknowledged update is lost.", with: *fix, expect: "check(no-lost-updates) == valid and metric(operations-fail) > 0 and metric(operations-ok) > 50" }
view:
  figure: { kind: history, title: Updates around the first expired lease, lanes: [jepsen], from: 8s, to: 18s }
