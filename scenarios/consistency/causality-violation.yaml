lightcone: 2
title: Causality violation
concept: consistency
summary: A store makes each write visible as soon as it arrives. A reader sees a reply while the question is still in flight.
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
    - { at: 100ms, client: ann, write: [question, "where?"] }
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
  linkLatency: { path: "network.links[0].latency", choices: [5ms, 100ms, 300ms], label: latency from n1 to n3 }
checks: [causal: invalid, writes-follow-reads: invalid, read-your-writes, monotonic-reads, causal/*, causal/causal-order: invalid]
metrics: [operations-ok, read-latency mean]
predict:
  question: "bob reads the question and replies at 200 ms. eve looks for the reply at 250 ms, and for the question at 300 ms. What does she see?"
  at: 204ms
  choices: [Both posts, Only the reply, Only the question, Neither post]
  answer: 2
  revealAt: 315ms
  explanation: The question takes 300 ms from n1 to n3 and arrives at 406 ms. The reply came from n2, and n3 does not check its dependencies.
claims:
  - { description: "bob has read the question before he replies.", expect: 'result(bob, 1) == "where?"' }
  - { description: "eve sees the reply.", expect: 'result(eve, 1) == "here"' }
  - { description: "She does not see the question.", expect: "result(eve, 2) == none" }
  - { description: "Writes follow reads is violated.", expect: "check(writes-follow-reads) == invalid" }
  - { description: "Causal consistency is also violated.", expect: "check(causal) == invalid" }
  - { description: "Read your writes and monotonic reads hold.", expect: "check(read-your-writes) == valid and check(monotonic-reads) == valid" }
  - { description: "The store's internal invariant detects the violation when it occurs.", expect: "violated(causal/causal-order)" }
  - { description: "The question arrives in time, so eve sees it. That is only timing, not a guarantee.", with: { linkLatency: 100ms }, expect: 'result(eve, 2) == "where?"' }
  - { description: "n3 hides the reply until the question arrives. eve first sees neither post and later both.", with: { dependencies: true }, expect: 'result(eve, 1) == none and result(eve, 2) == none and result(eve, 3) == "here" and result(eve, 4) == "where?" and check(causal) == valid' }
lesson: ./causality-violation.md
next: consistency/causal-order
view: { selected: n3, figure: { kind: history } }
