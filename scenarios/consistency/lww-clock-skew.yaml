lightcone: 2
title: Last write wins with clock skew
concept: consistency
summary: Replicas resolve conflicts by timestamp, and one replica's clock is two seconds fast. Which writes survive?
keywords: [last write wins, clock skew, lost write]
cluster:
  nodes: 3
  program: multi-leader
  options: { crdt: lww-register, clock: physical }
  disk: { fsyncLatency: 1ms }
network: { latency: 5ms }
workload:
  clients: 3
  keys: [cart]
  overrides: { c1: { target: n1 }, c2: { target: n2 }, c3: { target: n3 } }
  script:
    - { at: 1s, client: c1, write: [cart, milk] }
    - { at: 1.5s, client: c2, read: cart }
    - { at: 1.6s, client: c2, write: [cart, "milk, bread"] }
    - { at: 1.8s, client: c2, read: cart }
    - { at: 2.4s, client: c1, write: [cart, "milk, eggs"] }
    - { at: 2.5s, client: c2, write: [cart, "milk, tea"] }
    - { at: 4.5s, client: c3, read: cart }
faults:
  - { at: 500ms, clock-step: n1, by: 2s }
  - { at: 2.2s, partition: [[n1, c1], [n2, n3, c2, c3]], for: 800ms }
run: { until: 5s }
seed: 1
params:
  skew: { path: "faults[0].by", choices: ["0", 50ms, 2s, -2s], label: clock skew of n1 }
  clock: { path: cluster.options.clock, choices: [physical, lamport, hybrid], label: clock }
  maxSkew: { path: cluster.options.maxSkew, choices: [500ms, 10s], label: maximum clock skew }
checks: [convergence]
metrics: [lost-updates, operations-ok]
predict:
  question: "c2 has read \"milk\" at n2. It now writes \"milk, bread\" there and gets an acknowledgment. What does it read from n2 next?"
  at: 1550ms
  choices: ["Milk and bread", "Milk", "Nothing until n1's clock is corrected"]
  answer: 2
  revealAt: 1820ms
  explanation: The older value has the later timestamp.
claims:
  - { description: "c2 reads milk, and its write of milk and bread is acknowledged.", expect: 'result(c2, 1) == "milk" and outcome(c2, 2) == ok' }
  - { description: "When c2 reads again from the same replica, the bread is missing.", expect: 'result(c2, 3) == "milk"' }
  - { description: "c2 reads a value that it has already overwritten, so causal consistency is violated.", expect: "violated(causal)" }
  - { description: "The tea is also lost, although no later write overwrote it.", expect: "metric(lost-updates) == 1" }
  - { description: "All replicas agree on milk and eggs, so nothing looks wrong.", expect: 'check(convergence) == valid and result(c3, 1) == "milk, eggs"' }
  - { description: "c2 reads its bread back. But each later write replaces the whole cart, so it ends with only milk and tea.", with: { "faults[0].disabled": true }, expect: "result(c2, 3) == \"milk, bread\" and result(c3, 1) == \"milk, tea\"" }
  - { description: "The bread survives despite the skew, until the next write. The tea is still lost.", with: { clock: hybrid }, expect: "result(c2, 3) == \"milk, bread\" and result(c3, 1) == \"milk, eggs\"" }
lesson: ./lww-clock-skew.md
next: consistency/or-set
view: { figure: { kind: history } }
