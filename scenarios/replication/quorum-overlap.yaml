lightcone: 2
title: Quorum overlap
concept: replication
summary: Writes and reads each wait for two of three replicas. A client reads at the replica that missed the latest write.
keywords: [quorum overlap, R + W > N, read repair, Dynamo]
cluster:
  nodes: 3
  program: quorum
  options: { n: 3, r: 2, w: 2, timeout: 150ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 400ms, deadline: 700ms }
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 1.5s, client: c1, write: [x, 2] }
    - { at: 3.5s, client: c2, read: x }
    - { at: 4.2s, client: c2, read: x }
    - { at: 5.5s, client: c2, read: x }
faults:
  - { at: 1s, isolate: n3, for: 1s }
  - { at: 3s, crash: n2 }
  - { at: 5s, crash: n1 }
run: { until: 7s }
seed: 1
params:
  r: { path: cluster.options.r, choices: [1, 2, 3], label: read quorum (r) }
  w: { path: cluster.options.w, choices: [1, 2, 3], label: write quorum (w) }
  readRepair: { path: cluster.options.readRepair, choices: [true, false], label: read repair }
checks: [linearizable, quorum/*]
metrics: [stale-reads, operations-ok, read-latency mean, write-latency mean]
predict:
  question: "Only n1 and n2 have the 2, and n2 has crashed. n3 is reachable again, and c2 sends it a read. What does c2 get?"
  at: 3.2s
  choices: ["1, the value at n3", "An error", "2, the value at n1"]
  answer: 3
  revealAt: 3.53s
  explanation: n3 needs a second response, which can only come from n1.
claims:
  - { description: "The write of 2 is acknowledged without n3.", expect: "outcome(c1, 2) == ok" }
  - { description: "c2 reads the 2 from n3.", expect: "result(c2, 1) == 2" }
  - { description: "The read also brings n3 up to date.", expect: "count(read-repair, from=3.5s, to=4s) == 1 and result(c2, 2) == 2" }
  - { description: "When n3 is alone it has the latest value, but the read fails.", expect: "outcome(c2, 3) == fail" }
  - { description: "No read is stale.", expect: "metric(stale-reads) == 0 and check(linearizable) == valid" }
  - { description: "Every read succeeds, but the first returns the outdated 1.", with: { r: 1 }, expect: "metric(reads-ok) == 3 and result(c2, 1) == 1" }
  - { description: "The write of 2 times out, because n3 cannot acknowledge it. n1 and n2 have stored it anyway, so c2 still reads 2.", with: { w: 3 }, expect: "outcome(c1, 2) == info and result(c2, 1) == 2" }
lesson: ./quorum-overlap.md
next: replication/quorum-too-small
view: { selected: n3, figure: { kind: history } }
