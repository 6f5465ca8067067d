lightcone: 2
title: Sloppy quorum
concept: replication
summary: During a partition, two fallback nodes accept a write on behalf of the key's owners. How safe is that write?
keywords: [sloppy quorum, hinted handoff, lost write, Dynamo]
cluster:
  nodes: 5
  program: quorum
  options: { n: 3, r: 2, w: 2, placement: first, sloppy: true, hintedHandoff: true, timeout: 100ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 500ms, deadline: 900ms, retry: { maxAttempts: 1 } }
  overrides: { c1: { target: n4 }, c2: { target: n1 } }
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 3s, client: c1, write: [x, 2] }
    - { at: 3.8s, client: c1, read: x }
    - { at: 4.2s, client: c2, read: x }
    - { at: 7s, client: c2, read: x }
faults:
  - { at: 2s, partition: [[n1, n2, n3, c2], [n4, n5, c1]], for: 4s }
  - { at: 5s, crash: [n4, n5] }
run: { until: 8s }
seed: 1
params:
  sloppy: { path: cluster.options.sloppy, choices: [true, false], label: sloppy quorum }
  crash: { path: "faults[1].at", choices: [5s, 6.8s], label: time when n4 and n5 crash }
checks: [linearizable: invalid, quorum/*]
metrics: [stale-reads, operations-ok, operations-info, operations-fail]
predict:
  question: "n4 and n5 acknowledged the 2. They crash at 5 s, and the partition heals at 6 s. What does c2 read at 7 s?"
  at: 3.5s
  choices: ["1, the old value", "2, the acknowledged value", "An error"]
  answer: 1
  revealAt: 7.03s
  explanation: Two owners are a valid read quorum, and neither knows of the 2.
claims:
  - { description: "The write of 2 is acknowledged, and c1 reads it.", expect: "outcome(c1, 2) == ok and result(c1, 3) == 2" }
  - { description: "n4 and n5 store it with a hint.", expect: "count(hint, from=3s, to=4s) == 2" }
  - { description: "Meanwhile c2 reads 1 on the other side, although r + w > n.", expect: "result(c2, 1) == 1" }
  - { description: "No hinted handoff takes place.", expect: "count(handoff) == 0" }
  - { description: "With all three owners up and connected, c2 reads 1: the 2 is lost while n4 and n5 are down.", expect: "result(c2, 2) == 1" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
  - { description: "The handoff completes in time, and c2 reads 2 at 7 s. Its read during the partition is still stale.", with: { crash: 6.8s }, expect: "count(handoff) > 0 and result(c2, 2) == 2" }
  - { description: "c1's write times out, so no acknowledged write is lost.", with: { sloppy: false }, expect: "outcome(c1, 2) == info and check(linearizable) == valid" }
lesson: ./sloppy-quorum.md
next: replication/tombstone-resurrection
view: { selected: n4, figure: { kind: history } }
