lightcone: 2
title: A gap in the log archive
concept: storage
summary: The backup repository is unreachable for ten minutes. Later, a restore succeeds without an error, but everything since that outage is missing.
keywords: [backup, RPO, WAL archive, point-in-time recovery, disaster recovery, pgBackRest]
services:
  db: { program: single-node, nodes: 1 }
  vault:
    program: backup
    nodes: 1
    options: { source: db, fullInterval: 24h, archiveInterval: 1min, maxArchiveLag: 5min }
clients:
  shop: { calls: db, rate: 6/min, arrivals: constant, keys: 1000, keyDistribution: sequential, mix: { write: 100 } }
network: { latency: 1ms }
faults:
  - { at: 630s, isolate: vault, for: 10min }
  - { at: 2430s, admin: db, command: destroy }
  - { at: 2435s, admin: vault, command: restore }
run: { until: 45min }
params:
  lag: { path: services.vault.options.maxArchiveLag, choices: [5min, 1h], label: age at which the log is dropped }
  full: { path: services.vault.options.fullInterval, choices: [24h, 30min], label: time between full backups }
checks: [at-least-once: invalid]
metrics: [rpo, discarded-writes]
predict:
  question: "The archive was unreachable from minute 10 to 20, and has worked since. At minute 40, the disk fails. What does the restore lose?"
  at: 2400s
  choices: ["The last minute", "The ten minutes of the outage", "The last 30 minutes"]
  answer: 3
  revealAt: 2450s
  explanation: "The log can be replayed only in order, so the restore ends at the first missing entry."
claims:
  - { description: "The restore loses about 30 minutes of orders, and reports no error.", expect: "metric(rpo) > 29min and metric(rpo) < 31min and metric(skipped-faults) == 0" }
  - { description: "If the database keeps its log until it is archived, less than one minute is lost.", with: { lag: 1h }, expect: "metric(rpo) < 1min" }
  - { description: "A full backup after the gap makes the later log usable, so less than one minute is lost.", with: { full: 30min }, expect: "metric(rpo) < 1min" }
lesson: ./archive-gap.md
next: storage/standby-region
view:
  result: "Lost the last {rpo} of orders"
  figure:
    kind: time-series
    title: Orders, by the time at which they were placed
    series: [goodput as Acknowledged, delivery-violations as Lost in the restore]
    interval: 2min
