lightcone: 2
title: The reply before the question
concept: consistency
summary: A store shows each write as soon as it arrives. A reader finds a reply whose question is still on its way.
keywords: [causality violation, eventual consistency, writes follow reads]
cluster:
  nodes: 3
  program: causal
  options: { dependencies: false, antiEntropyInterval: 500ms }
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
  dependencies: { path: cluster.options.dependencies, choices: [false, true], label: wait for dependencies }
  distance: { path: "network.links[0].latency", choices: [5ms, 100ms, 300ms], label: from n1 to n3 }
checks: [causal: invalid, writes-follow-reads: invalid, read-your-writes, monotonic-reads, causal/*, causal/causal-order: invalid]
metrics: [operations-ok, read-latency mean]
predict:
  question: "bob replies at 200 ms, after having read the question. eve sees the reply at 250 ms. Does she find the question at 300 ms?"
  at: 290ms
  choices: ["Yes: the question was there first", "No", "It depends on which replica bob asked"]
  answer: 2
  revealAt: 315ms
  explanation: The question needs 300 ms from n1 to n3 and arrives at 406 ms. The reply came from n2, and n3 does not check what it refers to.
claims:
  - { description: "bob has read the question before he replies.", expect: 'result(bob, 1) == "where?"' }
  - { description: "eve sees the reply.", expect: 'result(eve, 1) == "here"' }
  - { description: "She does not see the question.", expect: "result(eve, 2) == none" }
  - { description: "Writes follow reads is violated.", expect: "check(writes-follow-reads) == invalid" }
  - { description: "So is causal consistency.", expect: "check(causal) == invalid" }
  - { description: "Read your writes and monotonic reads hold.", expect: "check(read-your-writes) == valid and check(monotonic-reads) == valid" }
  - { description: "The store's own check finds the moment of the violation.", expect: "violated(causal/causal-order)" }
lesson: ./causality-violation.md
next: consistency/causal-order
view: { selected: n3 }
