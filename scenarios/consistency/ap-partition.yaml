lightcone: 2
title: "AP under partition"
concept: consistency
summary: A store without a leader accepts writes on both sides of a partition. What remains when the partition heals?
keywords: [CAP, AP, eventual consistency, Dynamo, conflict]
# Everything below `cluster` up to `seed` is the same as in cp-partition.yaml.
cluster:
  nodes: 5
  program: quorum
  options: { n: 5, r: 1, w: 1, versions: vector, antiEntropyInterval: 300ms, timeout: 200ms }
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
  conflicts: { path: cluster.options.conflicts, choices: [lww, siblings], label: conflict resolution }
  w: { path: cluster.options.w, choices: [1, 2, 3], label: write quorum (w) }
  r: { path: cluster.options.r, choices: [1, 2, 3], label: read quorum (r) }
checks: [linearizable: invalid, convergence, quorum/*]
metrics: [availability, operations-ok, operations-info, operations-fail, stale-reads, latency p99]
predict:
  question: "c1 wrote 2, and then c2 wrote 3. Both writes were acknowledged. What does c1 read after the partition heals?"
  at: 5s
  choices: ["2, its own write", "3, the other write", "Both"]
  answer: 2
  revealAt: 7.02s
  explanation: The later timestamp wins, and the 2 is silently discarded.
claims:
  - { description: "Before the partition c2 reads what c1 wrote.", expect: "result(c2, 1) == 1" }
  - { description: "Every operation succeeds, on both sides.", expect: "metric(availability) == 100%" }
  - { description: "During the partition c1 reads 2 and c2 reads 3.", expect: "result(c1, 3) == 2 and result(c2, 3) == 3" }
  - { description: "After the partition heals, the replicas detect the conflict and converge.", expect: "count(conflict, from=6s) > 0 and check(convergence) == valid" }
  - { description: "Both clients read 3. c1's write of 2 is lost, although it was acknowledged and read.", expect: "result(c1, 4) == 3 and result(c2, 4) == 3" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "After the partition, both clients read both values, 2 and 3. The linearizability check cannot decide such reads.", with: { conflicts: siblings }, expect: "result(c1, 4) == '{\"siblings\":[2,3]}' and result(c2, 4) == result(c1, 4)" }
  - { description: "c1's side becomes unavailable during the partition, and this history is linearizable. Its write of 2 times out, but takes effect after the partition.", with: { w: 3, r: 3 }, expect: "outcome(c1, 2) == info and outcome(c1, 3) == fail and result(c2, 4) == 2 and check(linearizable) == valid" }
lesson: ./ap-partition.md
next: consistency/follower-reads
view: { selected: n1, figure: { kind: history } }
