lightcone: 2
title: Deleting with tombstones
concept: replication
summary: A replica is down while a row is deleted, and it returns after the others have purged their tombstones.
keywords: [tombstone resurrection, tombstone, gc_grace_seconds, zombie row, resurrection, Cassandra]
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
  question: "n3 is back with x = 1, and the tombstones are gone. c2 reads x at 7 s and at 9 s. What does it get?"
  at: 6.5s
  choices: ["Nothing both times", "Nothing, then 1", "1, then nothing"]
  answer: 2
  revealAt: 9.02s
  explanation: The first read spreads n3's old value, and the second returns it.
claims:
  - { description: "n1 and n2 acknowledge the deletion, and the next read returns nothing.", expect: "outcome(c1, 2) == ok and outcome(c2, 1) == ok and result(c2, 1) == none" }
  - { description: "Both purge the tombstone after three seconds, while n3 is still down.", expect: "count(forget, from=5s, to=5.1s) == 2 and count(forget) == 2" }
  - { description: "The read at 7 s also returns nothing, but it repairs two replicas with the old value.", expect: "outcome(c2, 2) == ok and result(c2, 2) == none and count(read-repair, from=7s, to=7.1s) == 2" }
  - { description: "The next read returns the deleted value.", expect: "result(c2, 3) == 1 and metric(resurrected-keys) == 1" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "No. With three responses required, the read at 3 s fails, and the one at 7 s already returns the deleted value.", with: { cluster.options.r: 3 }, expect: "outcome(c2, 1) == fail and result(c2, 2) == 1" }
  - { description: "Now the same read repair deletes the row at n3, and it stays deleted.", with: { tombstoneTtl: 6s }, expect: "count(read-repair, from=7s, to=7.1s) == 1 and outcome(c2, 3) == ok and result(c2, 3) == none" }
  - { description: "All three replicas have purged the tombstone by 9 s.", with: { tombstoneTtl: 6s }, expect: "count(forget, to=9s) == 3 and metric(resurrected-keys) == 0" }
lesson: ./tombstone-resurrection.md
next: replication/stale-redelivery
view: { selected: n3, figure: { kind: history, lanes: [c1, c2, n2], annotations: [forget] } }
