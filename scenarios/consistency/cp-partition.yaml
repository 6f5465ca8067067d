lightcone: 2
title: "CP under partition"
concept: consistency
summary: The minority side of a partition is unavailable. In return, the history is linearizable.
keywords: [CAP, CP, consistency over availability, linearizable]
# Everything below `cluster` up to `seed` is the same as in ap-partition.yaml.
cluster:
  nodes: 5
  program: raft
  options: { electionTimeout: 150ms..300ms, heartbeatInterval: 50ms, initialLeader: n1 }
network: { latency: 5ms }
workload:
  clients: 2
  session: token
  policy: { preset: failover, timeout: 400ms, deadline: 1200ms }
  overrides: { c1: { target: n1 }, c2: { target: n4 } }
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 1.5s, client: c2, read: x }
    - { at: 3s, client: c1, write: [x, 2] }
    - { at: 3.5s, client: c2, write: [x, 3] }
    - { at: 4.5s, client: c1, read: x }
    - { at: 4.8s, client: c2, read: x }
    - { at: 7s, client: c1, read: x }
    - { at: 8s, client: c2, read: x }
faults:
  - { at: 2s, partition: [[n1, n2, c1], [n3, n4, n5, c2]], for: 4s }
run: { until: 10s }
seed: 1
params:
  partitionDuration: { path: "faults[0].for", choices: [100ms, 1s, 4s], label: partition duration }
checks: [linearizable, convergence, raft/*]
metrics: [availability, operations-ok, operations-info, operations-fail, stale-reads, latency p99]
predict:
  question: "The leader n1 is partitioned together with n2. c1 is on their side and writes 2. What response does c1 get?"
  at: 2.9s
  choices: [An acknowledgment, A rejection, No response]
  answer: 3
  revealAt: 4.21s
  explanation: n1 appends the entry but cannot reach a majority to commit it, so it cannot report success. It cannot report failure either, because the entry may still be committed after the partition heals.
claims:
  - { description: "Before the partition c2 reads what c1 wrote.", expect: "result(c2, 1) == 1" }
  - { description: "The minority side is unavailable: c1's write gets no response, and its read fails.", expect: "outcome(c1, 2) == info and outcome(c1, 3) == fail" }
  - { description: "The majority side elects a leader and stays available.", expect: "outcome(c2, 2) == ok and result(c2, 3) == 3" }
  - { description: "After the partition both clients read 3.", expect: "result(c1, 4) == 3 and result(c2, 4) == 3" }
  - { description: "Six of eight operations succeed.", expect: "metric(availability) == 75%" }
  - { description: "The history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "The partition ends before the next request, so all eight operations succeed.", with: { partitionDuration: 100ms }, expect: "metric(operations-ok) == 8" }
lesson: ./cp-partition.md
next: consistency/ap-partition
view: { selected: n1, figure: { kind: history } }
