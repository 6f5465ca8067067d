lightcone: 2
title: Cold or warm standby
concept: storage
summary: A region is lost, and the database is restored in another. Copying the backup takes far longer than deciding to do so.
keywords: [RTO, disaster recovery, cold standby, warm standby, log shipping, regional failover]
services:
  db: { program: single-node, nodes: [east, west], storage: { engine: hash, dataSize: 30GB } }
  vault:
    program: backup
    nodes: 1
    options: { source: db, archiveInterval: 10s, bandwidth: 200MB/s }
clients:
  shop: { calls: db, rate: 1/s, arrivals: constant, keys: 1000, mix: { write: 100 }, policy: { preset: failover, timeout: 200ms, deadline: 900ms } }
controllers:
  on-call: { when: "up(east) < 1", delay: 1min, do: { admin: vault, command: restore, target: west } }
network: { latency: 1ms }
faults:
  - { at: 335s, crash: east }
run: { until: 11min }
params:
  standby: { path: services.vault.options.standby, choices: [west], label: warm standby }
  delay: { path: controllers.on-call.delay, choices: [10s, 1min], label: time to decide }
checks: []
metrics: [rto, rpo]
predict:
  question: "The engineer starts the restore one minute after the alert. How long is the shop down?"
  at: 335s
  choices: ["About one minute", "More than three minutes", "Until the east region returns"]
  answer: 2
  revealAt: 560s
  explanation: "Copying 30 GB at 200 MB per second takes another 150 seconds."
claims:
  - { description: "With a cold standby, the shop is down for more than 210 s.", expect: "metric(rto) > 210s and metric(rto) < 220s" }
  - { description: "With a warm standby, the shop is down for less than 70 s, and loses the same 5 s of orders.", with: { standby: west }, expect: "metric(rto) < 70s and metric(rpo) > 4s and metric(rpo) < 6s" }
  - { description: "With a warm standby and a quick decision, the outage lasts less than 20 s.", with: { standby: west, delay: 10s }, expect: "metric(rto) < 20s" }
lesson: ./standby-region.md
next: storage/erased-user-returns
view:
  result: "RTO {rto}, RPO {rpo}"
  figure:
    kind: time-series
    title: Goodput
    series: [goodput]
    interval: 10s
    variants:
      - { name: Cold standby }
      - { name: Warm standby, with: { standby: west } }
