lightcone: 2
title: Expand, backfill, contract
concept: services
summary: A field is renamed in four steps while the service runs. Without the backfill in between, the rows that were not written recently become unreadable.
keywords: [online migration, expand and contract, parallel change, dual write, backfill, zero-downtime migration, rename a column]
schemas:
  account:
    format: json
    versions:
      old: { points: { type: integer } }
      both: { points: { type: integer }, balance: { type: integer } }
      new: { balance: { type: integer } }
services:
  app:
    replicas: 2
    concurrency: 10
    startupTime: 1s
    endpoints:
      show: db.read
      earn: { update: db, write: cas, maxAttempts: 5 }
    readerSchema: account.old
    writerSchema: account.old
    versions:
      expand: { writerSchema: account.both }
      switch: { readerSchema: account.new, writerSchema: account.both }
      contract: { readerSchema: account.new, writerSchema: account.new }
  migrator:
    concurrency: 20
    readerSchema: account.old
    writerSchema: account.both
    endpoints:
      copy: { update: db, add: 0, write: cas, steps: { serviceTime: 200ms } }
  db: { program: single-node, nodes: 1 }
clients:
  people: { calls: app, rate: 60/s, keys: 300, mix: { show: 50, earn: 50 }, policy: { timeout: 1s } }
  backfill: { calls: migrator.copy, from: 15s, rate: 60/s, arrivals: constant, maxOperations: 300, keys: 300, keyDistribution: sequential, policy: { timeout: 1s } }
faults:
  - { at: 10s, deploy: app, version: expand }
  - { at: 22s, deploy: app, version: switch }
  - { at: 36s, deploy: app, version: contract }
run: { until: 42s }
checks: [no-lost-updates]
metrics: [decode-errors, lost-increments]
predict:
  question: "From 12 s, every write sets both fields. Could the app switch to reading the new field without the backfill?"
  at: 12s
  choices: ["Yes, because both fields are written", "No, some rows would still lack the new field"]
  answer: 2
  revealAt: 30s
  explanation: "Dual writes convert only the rows that change. The others keep their old form for any length of time."
claims:
  - { description: "With the backfill before the switch, no user request fails and no update is lost.", expect: "metric(decode-errors) == 0 and metric(availability of people) == 1 and metric(lost-increments) == 0" }
  - { description: "With the backfill after the switch, requests fail until it has finished.", with: { clients.backfill.from: 30s }, expect: "metric(decode-errors from 24s to 30s) > 30 and metric(decode-errors from 36s) == 0" }
  - { description: "With unconditional writes, the backfill overwrites newer values.", with: { services.migrator.endpoints.copy.write: plain }, expect: "metric(lost-increments) > 0 and metric(decode-errors) == 0" }
lesson: ./expand-backfill-contract.md
next: services/embed-or-reference
view:
  result: "{decode-errors} unreadable rows, and {lost-increments} lost updates"
  figure:
    kind: time-series
    title: Reads of rows that lack the new field
    series: [decode-errors]
    interval: 1s
    variants:
      - { name: Backfill after the switch, with: { clients.backfill.from: 30s } }
      - { name: Backfill before the switch }
