lightcone: 2
title: Session token
concept: consistency
summary: A client sends a token that records the writes it has seen. What does a lagging replica do with it?
keywords: [session token, causal token, read your writes]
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
  session: token
  script:
    - { at: 200ms, client: c1, write: [photo, beach] }
    - { at: 300ms, client: c1, read: photo }
    - { at: 350ms, client: c2, read: photo }
    - { at: 700ms, client: c1, read: photo }
run: { until: 1s }
seed: 1
params:
  session: { path: workload.session, choices: [token, none], label: session state }
  readTarget: { path: workload.readTarget, choices: [n1, n2, n3], label: replica for reads }
checks: [read-your-writes, causal/*]
metrics: [read-latency mean, write-latency mean, operations-ok]
predict:
  question: "At 300 ms, c1 reads from n2 with its token. n2 does not have the photo yet. What does c1 get?"
  at: 290ms
  choices: ["The photo, after a wait", "An empty result", "An error"]
  answer: 1
  revealAt: 475ms
  explanation: n2 can tell from the token that its copy is too old for c1.
claims:
  - { description: "The write is acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "The client sees its own write.", expect: 'result(c1, 2) == "beach"' }
  - { description: "n2 delays the read for more than 150 ms, until the write arrives.", expect: "count(session-waits) == 1 and metric(read-latency mean, from=290ms, to=320ms) > 150ms" }
  - { description: "A session that has seen nothing does not wait.", expect: "metric(read-latency mean, from=340ms) < 15ms and result(c2, 1) == none" }
  - { description: "Read your writes holds, and so does causal consistency.", expect: "check(read-your-writes) == valid and check(causal) == valid" }
  - description: If n1 crashes after sending the write to the other replicas, c1 still reads its photo.
    with: { faults: [{ at: 250ms, crash: n1 }] }
    expect: 'result(c1, 2) == "beach" and check(read-your-writes) == valid'
  - { description: "c1's read takes 172 ms.", expect: "metric(read-latency max) == 172ms" }
  - { description: "n2 redirects c1, which gets its photo after 40 ms.", with: { cluster.options.dependencyTimeout: 20ms }, expect: "result(c1, 2) == \"beach\" and metric(read-latency max) == 40ms" }
lesson: ./session-token.md
next: consistency/monotonic-reads
view: { selected: n2, figure: { kind: history } }
