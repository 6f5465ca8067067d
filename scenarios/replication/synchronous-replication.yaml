lightcone: 2
title: Synchronous replication
concept: replication
summary: A primary can wait for no backups, one backup or all of them. Each choice trades latency against durability.
keywords: [synchronous replication, semi-synchronous replication, replication lag, PostgreSQL, MySQL, Kafka]
cluster:
  nodes: 3
  program: primary-backup
  options: { mode: semi-sync, acks: 1, failover: manual }
  disk: { fsyncLatency: 2ms }
network:
  latency: 5ms
  links: [{ between: [n3, [n1, n2]], latency: 40ms }]
workload:
  clients: 1
  thinkTime: 5ms
  mix: { read: 0, write: 100 }
  target: n1
  policy: { preset: failover, timeout: 2s, deadline: 4s }
faults:
  - { at: 2s, pause: n3, for: 1s }
  - { at: 3.5s, pause: n2, for: 1s }
run: { until: 7s }
seed: 2
params:
  mode: { path: cluster.options.mode, choices: [async, semi-sync, sync], label: replication }
  acks: { path: cluster.options.acks, choices: [0, 1, 2], label: backups to wait for }
  unreachable: { path: cluster.options.unreachable, choices: [block, skip], label: unreachable backup }
checks: [linearizable, primary-backup/*]
metrics: [write-latency min, write-latency p50, write-latency max, operations-ok]
predict:
  question: "n3's pause had no effect. At 3.5 s, the near backup, n2, pauses for a second. What happens to writes?"
  at: 3.4s
  choices: ["They block until n2 resumes", "They are as fast as before", "They slow down"]
  answer: 3
  revealAt: 4s
  explanation: Either backup will do, but a round trip to n3 takes 80 ms.
claims:
  - { description: "A write takes 22 ms: a round trip to n1, a round trip to the near backup, and its fsync.", expect: "metric(write-latency min) == 22ms" }
  - { description: "While the far backup is paused, writes still take less than 30 ms.", expect: "metric(write-latency max, from=2s, to=3s) < 30ms" }
  - { description: "While the near backup is paused, writes wait for the far one: the median latency is above 80 ms.", expect: "metric(write-latency p50, from=3.6s, to=4.4s) > 80ms" }
  - { description: "No write takes 200 ms or more, and no acknowledged write is lost.", expect: "metric(write-latency max) < 200ms and check(primary-backup/durability) == valid" }
  - { description: "A write that waits for n3 takes 92 ms.", expect: "metric(write-latency p50, from=3.6s, to=4.4s) == 92ms" }
  - { description: "Writes take 12 ms, and the pauses have no effect.", with: { mode: async }, expect: "metric(write-latency p50) == 12ms and metric(write-latency max) < 15ms" }
  - { description: "Writes take 92 ms, and a paused backup blocks them for a second.", with: { mode: sync }, expect: "metric(write-latency p50) == 92ms and metric(write-latency max) > 1s and metric(write-latency max) < 1.1s" }
lesson: ./synchronous-replication.md
next: replication/async-failover
view: { selected: n1, figure: { kind: time-series, title: Write latency, series: [latency-p99, latency-p50] } }
