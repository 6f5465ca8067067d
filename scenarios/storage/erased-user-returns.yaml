lightcone: 2
title: A restore brings back an erased user
concept: storage
summary: A user's record is deleted on request. The database is then restored from an earlier backup, and the record is back.
keywords: [right to erasure, GDPR, data retention, backup retention, restore]
services:
  db: { program: single-node, nodes: 1 }
  vault:
    program: backup
    nodes: 1
    options: { source: db, fullInterval: 10s, retention: 30s }
clients:
  people:
    calls: db
    count: [user, support]
    policy: { timeout: 2s }
    script:
      - { at: 2s, client: user, write: [profile, Ann] }
      - { at: 12s, client: user, delete: profile }
      - { at: 14s, client: support, read: profile }
      - { at: 19s, client: support, read: profile }
network: { latency: 200ms }
faults:
  - { at: 16s, admin: vault, command: restore }
run: { until: 60s }
params:
  restore: { path: "faults[0].at", choices: [16s, 25s], label: time of the restore }
  archive: { path: services.vault.options.archiveInterval, choices: [1s], label: log archiving }
checks: [linearizable: invalid]
metrics: [resurrected-keys, time-to-erase]
predict:
  question: "The profile was deleted at 12 s. At 16 s, the database is restored from its latest backup. What does support read afterward?"
  at: 15s
  choices: ["Nothing, because the delete was acknowledged", "An error", "The deleted profile"]
  answer: 3
  revealAt: 19500ms
  explanation: "The latest backup is from 10 s, before the delete."
claims:
  - { description: "The deleted profile is gone at first, and back after the restore.", expect: "result(support, 1) == none and result(support, 2) == Ann" }
  - { description: "After the next backup, a restore is harmless, but an older backup keeps the profile for more than 25 s after the delete.", with: { restore: 25s }, expect: "metric(time-to-erase) > 25s and metric(time-to-erase) < 30s" }
  - { description: "With log archiving, the restore replays the delete.", with: { archive: 1s }, expect: "result(support, 2) == none" }
lesson: ./erased-user-returns.md
next: network/cold-connections
view:
  result: "Erased profiles back: {resurrected-keys}"
  figure: { kind: history, lanes: [vault, user, support], annotations: [backup as backup], from: 9s, to: 20s }
