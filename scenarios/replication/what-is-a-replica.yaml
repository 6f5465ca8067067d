lightcone: 2
title: What is a replica?
concept: replication
summary: Three servers each hold a copy of one value. The value survives a crash, but the copies take time to catch up.
keywords: [replica, replication, replication lag, introduction]
cluster:
  nodes: 3
  program: causal
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: [n2, n3], latency: 400ms }]
workload:
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n3 } }
  script:
    - { at: 200ms, client: c1, write: [x, 1] }
    - { at: 1.2s, client: c1, write: [x, 2] }
    - { at: 2.6s, client: c2, read: x }
faults:
  - { at: 2s, crash: n1 }
run: { until: 3s }
seed: 1
params:
  delay: { path: "network.links[0].latency", choices: [100ms, 400ms, 2s], label: time to copy a write }
checks: [linearizable]
metrics: [operations-ok, stale-reads]
predict:
  question: c1 wrote x = 2 to n1 at 1.2 s, and copying it takes 0.4 s. At 2 s, n1 will crash. What does c2 get when it then reads x from n3?
  at: 1.3s
  choices: ["2, the latest value", "1, the old value", "An error, because the data was on n1"]
  answer: 1
  revealAt: 2.62s
  explanation: n1 sent the write to n2 and n3 before it crashed, so n3 has its own copy of the 2.
claims:
  - { description: "Both writes succeed.", expect: "outcome(c1, 1) == ok and outcome(c1, 2) == ok" }
  - { description: "c2 reads 2 although n1 is down.", expect: "result(c2, 1) == 2 and metric(stale-reads) == 0" }
  - { description: "The 2 has not reached n3 yet, so c2 reads the stale value 1.", with: { delay: 2s }, expect: "result(c2, 1) == 1 and metric(stale-reads) == 1" }
lesson: ./what-is-a-replica.md
next: replication/single-point-of-failure
view: { figure: { kind: history } }
