lightcone: 2
title: The tail of a chain fails
concept: replication
summary: The server before the tail has all its data and takes its place. No acknowledged write is lost.
keywords: [chain replication, failover, recovery]
cluster:
  nodes: 4
  program: chain
  options: { heartbeatInterval: 50ms, failureTimeout: 300ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  clients: 2
  timeout: 800ms
  target: n2
  readTarget: n3
  script:
    - { at: 500ms, client: c1, write: [x, 1] }
    - { at: 600ms, client: c2, read: x }
    - { at: 1s, client: c1, write: [x, 2] }
    - { at: 1.6s, client: c2, read: x }
    - { at: 1.8s, client: c1, write: [x, 3] }
    - { at: 3s, client: c2, read: x }
faults:
  - { at: 1015ms, crash: n4, for: 1s }
run: { until: 3.5s }
seed: 1
params:
  who: { path: "faults[0].crash", choices: [n2, n3, n4, n1], label: who crashes }
  timeout: { path: cluster.options.failureTimeout, choices: [150ms, 300ms, 600ms], label: failure timeout }
checks: [linearizable, chain/*]
metrics: [operations-ok, operations-info, write-latency max, read-latency max]
predict:
  question: "c1's write of 2 has passed n2 and n3 when the tail n4 crashes. What becomes of the write?"
  at: 1014ms
  choices: [It is lost and c1 has to write again, "n3 answers it, once it knows that it is the tail", n4 answers it when it is back]
  answer: 2
  revealAt: 1.32s
  explanation: n3 remembers which updates it sent and n4 did not acknowledge. As the new tail it answers them.
claims:
  - { description: "By 1.5 s the master has removed n4, and n3 is the tail.", expect: "role(n3, at=1.5s) == tail and count(failover, from=1s, to=1.5s) == 1" }
  - { description: "c1's write is answered, but after more than 250 ms.", expect: "outcome(c1, 2) == ok and metric(write-latency max) > 250ms" }
  - { description: "A read from the new tail finds this write.", expect: "result(c2, 2) == 2" }
  - { description: "n4 returns as the tail, with all updates that it had missed.", expect: "role(n4, at=3s) == tail and role(n3, at=3s) == middle and result(c2, 3) == 3" }
  - { description: "At no time did a server have an update that one before it lacked.", expect: "check(chain/update-propagation) == valid and check(linearizable) == valid" }
lesson: ./chain-tail-fails.md
next: replication/quorum-overlap
view:
  selected: n3
  positions: { n1: [0.5, 0.18], n2: [0.32, 0.68], n3: [0.5, 0.68], n4: [0.68, 0.68] }
