lightcone: 2
title: Causal order
concept: consistency
summary: Each write carries its causal dependencies. A replica makes the write visible only after it has applied all of them.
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
  linkLatency: { path: "network.links[0].latency", choices: [5ms, 100ms, 300ms], label: latency from n1 to n3 }
checks: [causal, writes-follow-reads, causal/*]
metrics: [operations-ok, read-latency mean]
predict:
  question: "The reply reaches n3 at 212 ms, and the question at 406 ms. What does eve get when she reads the reply at 250 ms?"
  at: 204ms
  choices: ["The reply, immediately", "An empty result, immediately", "The reply, after a wait"]
  answer: 2
  revealAt: 270ms
  explanation: n3 has the reply but has not made it visible yet. It serves the read immediately from the visible writes.
claims:
  - { description: "n3 buffers the reply.", expect: "count(held) == 1" }
  - { description: "eve sees neither the reply nor the question.", expect: "result(eve, 1) == none and result(eve, 2) == none" }
  - { description: "Later she sees both.", expect: 'result(eve, 3) == "here" and result(eve, 4) == "where?"' }
  - { description: "Reads do not block: each takes one round trip.", expect: "metric(read-latency mean) < 15ms" }
  - { description: "Causal consistency holds, and replicas that have seen the same writes agree.", expect: "check(causal) == valid and check(causal-convergence) == valid" }
  - { description: "n3 shows the reply immediately, and eve sees it without the question.", with: { dependencies: false }, expect: 'result(eve, 1) == "here" and result(eve, 2) == none' }
lesson: ./causal-order.md
next: consistency/causal-divergence
view: { selected: n3, figure: { kind: history } }
