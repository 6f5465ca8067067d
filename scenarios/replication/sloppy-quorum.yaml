lightcone: 2
title: Sloppy quorum
concept: replication
summary: Two fallback replicas acknowledge a write on behalf of the key's owners. Both crash before the hinted handoff, and the write is lost.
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
  question: "The key x is owned by n1, n2 and n3, which never crash. Two nodes have acknowledged c1's write of 2, as w = 2 requires, and c1 has read it back. What does c2 read at 7 s?"
  at: 4.5s
  choices: ["2, because two nodes acknowledged it", "1", "Nothing: the read fails"]
  answer: 2
  revealAt: 7.03s
  explanation: n4 and n5 acknowledged the write on behalf of unreachable owners. They crashed before they could hand it off.
claims:
  - { description: "The write of 2 is acknowledged, and c1 reads it.", expect: "outcome(c1, 2) == ok and result(c1, 3) == 2" }
  - { description: "n4 and n5 store it with a hint.", expect: "count(hint, from=3s, to=4s) == 2" }
  - { description: "Meanwhile c2 reads 1 on the other side, although r + w > n.", expect: "result(c2, 1) == 1" }
  - { description: "No hinted handoff takes place.", expect: "count(handoff) == 0" }
  - { description: "With all three owners up and connected, c2 reads 1: the 2 is lost while n4 and n5 are down.", expect: "result(c2, 2) == 1" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
lesson: ./sloppy-quorum.md
next: replication/tombstone-resurrection
view: { selected: n4, figure: { kind: history } }
