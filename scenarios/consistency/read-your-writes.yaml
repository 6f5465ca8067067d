lightcone: 2
title: A photo that is not there
concept: consistency
summary: A client writes to one replica, reads from another, and does not find its own write.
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
  session: { path: workload.session, choices: [none, token], label: what a session carries }
  reads: { path: workload.readTarget, choices: [n1, n2, n3], label: where c1 reads }
checks: [read-your-writes: invalid, monotonic-reads, causal: invalid, causal/*]
metrics: [read-latency mean, write-latency mean, operations-ok]
predict:
  question: "c1 writes its photo to n1 at 200 ms and is told that it is kept. At 300 ms it reads it, from n2. What does it see?"
  at: 250ms
  choices: [The photo, Nothing, "The photo, but only after a while"]
  answer: 2
  revealAt: 315ms
  explanation: n2 answers from its own data. The write is still on its way from n1, and nothing in the read says that the same client made it.
claims:
  - { description: "The write is acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "Its author does not see it.", expect: "result(c1, 2) == none" }
  - { description: "Another client sees it at another replica.", expect: 'result(c2, 1) == "beach"' }
  - { description: "Later its author sees it, too.", expect: 'result(c1, 3) == "beach"' }
  - { description: "Read your writes is violated.", expect: "check(read-your-writes) == invalid" }
  - { description: "So is causal consistency, which includes it.", expect: "check(causal) == invalid" }
  - { description: "The store kept its own guarantee, causal order.", expect: "check(causal/causal-order) == valid" }
lesson: ./read-your-writes.md
next: consistency/session-token
view: { selected: n2 }
