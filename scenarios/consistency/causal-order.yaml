lightcone: 2
title: A reply that waits for its question
concept: consistency
summary: Each write says what its author had seen. A replica shows it only when it has all of that.
keywords: [causal consistency, dependency tracking, causal+]
cluster:
  nodes: 3
  program: causal
  options: { dependencies: true, antiEntropyInterval: 500ms }
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: n3, latency: 300ms }]
workload:
  clients: [ann, bob, eve]
  target: sticky
  script:
    - { at: 100ms, client: ann, write: [question, where?] }
    - { at: 150ms, client: bob, read: question }
    - { at: 200ms, client: bob, write: [reply, here] }
    - { at: 250ms, client: eve, read: reply }
    - { at: 300ms, client: eve, read: question }
    - { at: 600ms, client: eve, read: reply }
    - { at: 650ms, client: eve, read: question }
run: { until: 1s }
seed: 1
params:
  dependencies: { path: cluster.options.dependencies, choices: [true, false], label: wait for dependencies }
  distance: { path: "network.links[0].latency", choices: [5ms, 100ms, 300ms], label: from n1 to n3 }
checks: [causal-convergence, causal, writes-follow-reads, causal/*]
metrics: [operations-ok, read-latency mean]
predict:
  question: "The reply is at n3 at 212 ms, the question at 406 ms. What does eve find at 250 ms, when she looks for the reply?"
  at: 240ms
  choices: [The reply, Nothing, "Nothing until 406 ms: the read waits"]
  answer: 2
  revealAt: 270ms
  explanation: n3 has the reply but does not show it yet. The read is answered at once, from what is visible.
claims:
  - { description: "n3 holds the reply back.", expect: "count(held) == 1" }
  - { description: "eve sees neither reply nor question.", expect: "result(eve, 1) == none and result(eve, 2) == none" }
  - { description: "Later she sees both.", expect: 'result(eve, 3) == "here" and result(eve, 4) == "where?"' }
  - { description: "No client waits: a read takes one round trip.", expect: "metric(read-latency mean) < 15ms" }
  - { description: "Causality holds, and replicas that have seen the same writes agree.", expect: "check(causal) == valid and check(causal-convergence) == valid" }
lesson: ./causal-order.md
next: consistency/causal-divergence
view: { selected: n3 }
