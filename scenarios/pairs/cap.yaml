lightcone: 2
title: "CAP theorem: CP or AP"
concept: pairs
summary: Two stores under the same partition. One times out, and the other returns a stale value.
keywords: [CAP theorem, CP, AP, availability, consistency, side by side]
# The long election timeout keeps n3 a follower. An election on its side could not succeed anyway.
cluster:
  nodes: 3
  program: raft
  options: { initialLeader: n2, electionTimeout: 5s..6s }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 1s, deadline: 1s }
  overrides: { c1: { target: n2 }, c2: { target: n3 } }
  script:
    - { at: 400ms, client: c1, write: [x, 1] }
    - { at: 1.2s, client: c2, read: x }
    - { at: 2.5s, client: c1, write: [x, 2] }
    - { at: 3.1s, client: c2, read: x }
    - { at: 4.7s, client: c2, read: x }
    - { at: 5.1s, client: c1, read: x }
faults:
  - { at: 2s, partition: [[n1, n2, c1], [n3, c2]], for: 4500ms }
run: { until: 7500ms }
seed: 1
params:
  partitionDuration: { path: "faults[0].for", choices: [200ms, 2400ms, 4500ms], label: partition duration }
checks: [linearizable]
metrics: [availability, stale-reads]
pair:
  sides:
    - { name: "CP: Raft", description: Like etcd }
    - name: "AP: quorum, R = W = 1"
      description: Like Cassandra, waiting for one replica
      with: &ap
        cluster: { nodes: 3, program: quorum, options: { n: 3, r: 1, w: 1, antiEntropyInterval: 300ms, timeout: 200ms } }
  outcomes:
    - { label: Available, metric: availability }
    - { label: Consistent, check: linearizable }
predict:
  question: c1 is about to write x = 2. Then c2, which is cut off with n3, reads x. What does c2 get?
  at: 2.4s
  choices: ["CP times out, and AP returns 1", "CP returns 1, and AP times out", Both return 2, Both time out]
  answer: 1
  revealAt: 5.8s
  explanation: n3 cannot learn of the write. It can either not respond, or respond with the old value.
claims:
  - { description: "Raft serves c1, but neither of c2's reads during the partition.", expect: "result(c1, 3) == 2 and outcome(c2, 2) != ok and outcome(c2, 3) != ok and metric(operations-ok) == 4" }
  - { description: "Raft's history is linearizable.", expect: "check(linearizable) == valid" }
  - { description: "The quorum store responds to all six operations, but c2 reads the stale 1 twice.", with: *ap, expect: "metric(operations-ok) == 6 and result(c2, 2) == 1 and result(c2, 3) == 1 and metric(stale-reads) == 2 and check(linearizable) == invalid" }
  - { description: "The partition ends before the write, so Raft serves every request.", with: { partitionDuration: 200ms }, expect: "metric(availability) == 100%" }
lesson: ./cap.md
next: pairs/fencing
view: { figure: { kind: history, from: 0s, to: 6500ms } }
