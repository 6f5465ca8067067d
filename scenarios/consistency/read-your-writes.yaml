lightcone: 2
title: Read your writes
concept: consistency
summary: A client uploads a photo to one replica and reloads the page from another. Does it see its photo?
keywords: [read your writes, stale read, replication lag]
cluster:
  nodes: 3
  program: causal
  options: { antiEntropyInterval: 500ms, dependencyTimeout: 500ms }
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: n2, latency: 250ms }]
workload:
  clients: 2
  target: n1
  readTarget: n2
  session: none
  overrides: { c2: { target: n2, readTarget: n1 } }
  script:
    - { at: 200ms, client: c1, write: [photo, beach] }
    - { at: 300ms, client: c1, read: photo }
    - { at: 350ms, client: c2, read: photo }
    - { at: 700ms, client: c1, read: photo }
run: { until: 1s }
seed: 1
params:
  session: { path: workload.session, choices: [none, token], label: session state }
  readTarget: { path: workload.readTarget, choices: [n1, n2, n3], label: c1's read replica }
checks: [read-your-writes: invalid, monotonic-reads, causal: invalid, causal/*]
metrics: [read-latency mean, write-latency mean, operations-ok]
predict:
  question: "c1's upload was acknowledged at 211 ms. At 300 ms, c1 reads the photo from n2. What does it get?"
  at: 250ms
  choices: ["The photo, immediately", "The photo, after a wait", "An empty result"]
  answer: 3
  revealAt: 315ms
  explanation: Nothing in the request links the read to the earlier write.
claims:
  - { description: "The write is acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "The client does not see its own write.", expect: "result(c1, 2) == none" }
  - { description: "Another client sees the write at another replica.", expect: 'result(c2, 1) == "beach"' }
  - { description: "Later the writer sees it too.", expect: 'result(c1, 3) == "beach"' }
  - { description: "Read your writes is violated.", expect: "check(read-your-writes) == invalid" }
  - { description: "Causal consistency, which implies read your writes, is also violated.", expect: "check(causal) == invalid" }
  - { description: "The store's own guarantee, causal order, holds.", expect: "check(causal/causal-order) == valid" }
  - { description: "c1 gets its photo, and read your writes holds.", with: { readTarget: n1 }, expect: "result(c1, 2) == \"beach\" and check(read-your-writes) == valid" }
lesson: ./read-your-writes.md
next: consistency/session-token
view: { selected: n2, figure: { kind: history } }
