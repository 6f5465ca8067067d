lightcone: 2
title: Chain tail failure
concept: replication
summary: The last server of a replication chain crashes while a write is on its way. What happens to that write?
keywords: [chain replication, failover, recovery]
cluster:
  nodes: 4
  program: chain
  options: { heartbeatInterval: 50ms, failureTimeout: 300ms }
  disk: { fsyncLatency: 2ms }
network: { latency: 5ms }
workload:
  clients: 2
  policy: { preset: failover, timeout: 800ms }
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
  crashedNode: { path: "faults[0].crash", choices: [n2, n3, n4, n1], label: node to crash }
  timeout: { path: cluster.options.failureTimeout, choices: [150ms, 300ms, 600ms], label: failure timeout }
checks: [linearizable, chain/*]
metrics: [operations-ok, operations-info, write-latency max, read-latency max]
predict:
  question: "c1's write of 2 is passing from n3 to the tail, n4, when n4 crashes. What happens to the write?"
  at: 1014ms
  choices: ["It is lost, and c1 must retry", "n4 acknowledges it later", "n3 acknowledges it"]
  answer: 3
  revealAt: 1.32s
  explanation: n3 remembers which writes n4 has not confirmed, and completes them.
claims:
  - { description: "By 1.5 s the master has removed n4, and n3 is the tail.", expect: "role(n3, at=1.5s) == tail and count(failover, from=1s, to=1.5s) == 1" }
  - { description: "c1's write succeeds, but takes more than 250 ms.", expect: "outcome(c1, 2) == ok and metric(write-latency max) > 250ms" }
  - { description: "A read from the new tail returns this write.", expect: "result(c2, 2) == 2" }
  - { description: "n4 catches up on the updates that it missed and rejoins as the tail.", expect: "role(n4, at=3s) == tail and role(n3, at=3s) == middle and result(c2, 3) == 3" }
  - { description: "A server never has an update that its predecessors lack.", expect: "check(chain/update-propagation) == valid and check(linearizable) == valid" }
  - { description: "n3 becomes the head, and all six operations succeed.", with: { crashedNode: n2 }, expect: "role(n3, at=1.5s) == head and metric(operations-ok) == 6 and check(linearizable) == valid" }
  - { description: "No data is lost, but once the leases expire, requests stall until the master is back. A read takes 0.8 s.", with: { crashedNode: n1 }, expect: "metric(read-latency max) > 800ms and metric(read-latency max) < 850ms and check(linearizable) == valid" }
lesson: ./chain-tail-fails.md
next: replication/quorum-overlap
view:
  figure: { kind: history, lanes: [n3, n4, c1, c2], from: 800ms, to: 2.8s }
  selected: n3
  positions: { n1: [0.5, 0.18], n2: [0.32, 0.68], n3: [0.5, 0.68], n4: [0.68, 0.68], c1: [0.12, 0], c2: [0.88, 0] }
