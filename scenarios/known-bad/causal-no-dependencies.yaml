lightcone: 2
title: "Known bad: writes are visible before their dependencies"
concept: consistency
summary: A replica exposes each write on arrival, without waiting for its dependencies. A reply appears before its question.
keywords: [causality violation]
cluster:
  nodes: 3
  program: causal
  options: { dependencies: false, antiEntropyInterval: 1s }
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: n3, latency: 300ms }]
workload:
  clients: 3
  overrides: { c1: { target: n1 }, c2: { target: n2 }, c3: { target: n3 } }
  script:
    - { at: 100ms, client: c1, write: [x, question] }
    - { at: 150ms, client: c2, read: x }
    - { at: 200ms, client: c2, write: [y, reply] }
    - { at: 250ms, client: c3, read: y }
    - { at: 300ms, client: c3, read: x }
run: { until: 1s }
params:
  dependencies: { path: cluster.options.dependencies, choices: [true, false] }
checks: [causal: invalid, causal/*, causal/causal-order: invalid]
claims:
  - { description: "c3 reads the reply.", expect: 'result(c3, 1) == "reply"' }
  - { description: "It does not find the question.", expect: "result(c3, 2) == none" }
  - { description: "A write is visible without its dependencies.", expect: "violated(causal/causal-order)" }
  - { description: "The history is not causally consistent.", expect: "check(causal) == invalid" }
