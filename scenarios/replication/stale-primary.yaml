lightcone: 2
title: Stale primary
concept: replication
summary: A primary pauses for four seconds and is replaced. Then it resumes, and its clients are still writing to it.
keywords: [Redis Sentinel failover, split brain, lost write, GC pause]
# Measured with Redis 7.0.15 and three Sentinels (down-after 1 s): a replica was promoted 1.4 to 2.4 s after the primary paused.
# After resuming, the old primary accepted about 500 writes per second for 10.0 s, until the Sentinels demoted it.
# All of these acknowledged writes (2,700 to 6,300 per run) were lost. The isolation models the Sentinels' delay.
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: async, failover: automatic, fencing: false, heartbeatInterval: 100ms, failoverTimeout: 1500ms }
network: { latency: "uniform(0.1ms, 0.3ms)" }
workload:
  clients: 3
  thinkTime: 1500us
  mix: { write: 100 }
  keys: 100000
  policy: { preset: failover, timeout: 10s, deadline: 20s }
  overrides:
    c1: { target: n1 }
    c2: { target: n1, maxOperations: 0, policy: { timeout: 2s, retry: { maxAttempts: 1 } } }
    c3: { target: n2, maxOperations: 0 }
  script:
    - { at: 1s, client: c2, write: [order, 1] }
    - { at: 5s, client: c3, read: order }
    - { at: 8s, client: c2, write: [order, 2] }
    - { at: 9s, client: c3, read: order }
    - { at: 17s, client: c3, read: order }
faults:
  - { at: 2s, pause: n1, for: 4s }
  - { at: 2s, isolate: n1, for: 14s }
run: { until: 19s }
seed: 1
params:
  fencing: { path: cluster.options.fencing, choices: [false, true], label: fencing }
  mode: { path: cluster.options.mode, choices: [async, semi-sync], label: replication }
  isolated: { path: "faults[1].for", choices: [5s, 9s, 14s], label: duration of n1's isolation }
checks: [linearizable: invalid, primary-backup/*]
metrics: [lost-updates, operations-ok, time-to-leader]
predict:
  question: "n2 has replaced n1. Now n1 resumes, and c1 keeps sending it writes. What happens to them?"
  at: 5900ms
  choices: ["n1 rejects them", "Acknowledged, then lost", "Acknowledged, then merged"]
  answer: 2
  revealAt: 16.1s
  explanation: n1 asks no other node, so it does not notice the failover.
claims:
  - { description: "n2 takes over after 1.4 to 2.4 s.", expect: "leader(at=5s) == n2 and metric(time-to-leader) > 1383ms and metric(time-to-leader) < 2407ms" }
  - { description: "There is one primary just before 6 s, and there are two at 7 s and still at 15 s.", expect: "leaders(at=5.9s) == 1 and leaders(at=7s) == 2 and leaders(at=15s) == 2" }
  - { description: "n1 acknowledges c2's write.", expect: "outcome(c2, 2) == ok" }
  - { description: "The write is never visible at n2.", expect: "result(c3, 2) == 1 and result(c3, 3) == 1" }
  - { description: "When n1 learns of n2, it steps down and discards ten seconds of writes.", expect: "role(n1, at=17s) == backup and count(truncate, from=15s) == 1" }
  - { description: "Between 2,700 and 6,300 acknowledged writes are lost.", expect: "metric(lost-updates) > 2700 and metric(lost-updates) < 6300" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "About 5,000 writes are discarded.", expect: "metric(lost-updates) > 4700 and metric(lost-updates) < 5300" }
  - { description: "n1 reaches no backup and cannot acknowledge writes, so none is lost. c2's write times out.", with: { mode: semi-sync }, expect: "outcome(c2, 2) == info and metric(lost-updates) == 0 and check(linearizable) == valid" }
  - { description: "Fencing alone does not help, because n1 asks no other node. About 5,000 writes are still lost.", with: { fencing: true }, expect: "metric(lost-updates) > 4700 and metric(lost-updates) < 5300" }
lesson: ./stale-primary.md
next: replication/sentinel-discovery
view:
  selected: n1
  result: "Lost writes: {lost-updates}"
  figure: { kind: history, lanes: [n1, n2, c2, c3] }
