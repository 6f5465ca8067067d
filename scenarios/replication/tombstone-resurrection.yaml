lightcone: 2
title: Tombstone resurrection
concept: replication
summary: A replica is down when a row is deleted. The others purge the tombstone before it recovers, and read repair restores the deleted row.
keywords: [tombstone, gc_grace_seconds, zombie row, resurrection, Cassandra]
cluster:
  nodes: 3
  program: quorum
  options: { r: 2, w: 2, placement: first, tombstoneTtl: 3s, timeout: 100ms }
network: { latency: 5ms }
workload:
  clients: 2
  target: n1
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 2s, client: c1, delete: x }
    - { at: 3s, client: c2, read: x }
    - { at: 7s, client: c2, read: x }
    - { at: 9s, client: c2, read: x }
faults:
  - { at: 1s, crash: n3, for: 5s }
run: { until: 10s }
seed: 1
params:
  tombstoneTtl: { path: cluster.options.tombstoneTtl, choices: [1s, 3s, 6s], label: tombstone TTL }
checks: [linearizable: invalid, quorum/*]
metrics: [resurrected-keys, stale-reads, operations-ok]
predict:
  question: "x was deleted at 2 s, and c2's reads at 3 s and 7 s returned nothing. All three replicas are up, and no client writes. What does c2 read at 9 s?"
  at: 8s
  choices: ["Nothing, as before", "1, the deleted value", "Nothing: the read fails"]
  answer: 2
  revealAt: 9.02s
  explanation: n3 missed the deletion and still had the 1. The others had purged their tombstones, so the read at 7 s repaired them with n3's value.
claims:
  - { description: "n1 and n2 acknowledge the deletion, and the next read returns nothing.", expect: "outcome(c1, 2) == ok and outcome(c2, 1) == ok and result(c2, 1) == none" }
  - { description: "Both purge the tombstone after three seconds, while n3 is still down.", expect: "count(forget, from=5s, to=5.1s) == 2 and count(forget) == 2" }
  - { description: "The read at 7 s also returns nothing, but it repairs two replicas with the old value.", expect: "outcome(c2, 2) == ok and result(c2, 2) == none and count(read-repair, from=7s, to=7.1s) == 2" }
  - { description: "The next read returns the deleted value.", expect: "result(c2, 3) == 1 and metric(resurrected-keys) == 1" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "With r = 3, the read at 7 s already returns the deleted value.", with: { cluster.options.r: 3 }, expect: "result(c2, 2) == 1" }
  - { description: "With a tombstone TTL of six seconds, the same read repair deletes the row at n3, and it stays deleted.", with: { tombstoneTtl: 6s }, expect: "count(read-repair, from=7s, to=7.1s) == 1 and outcome(c2, 3) == ok and result(c2, 3) == none" }
  - { description: "With a tombstone TTL of six seconds, all three replicas have purged the tombstone by 9 s.", with: { tombstoneTtl: 6s }, expect: "count(forget, to=9s) == 3 and metric(resurrected-keys) == 0" }
lesson: ./tombstone-resurrection.md
next: replication/stale-redelivery
view: { selected: n3, figure: { kind: history } }
