lightcone: 2
title: Monotonic reads
concept: consistency
summary: A client always reads from the same replica, until that replica crashes. What does it see at the next one?
keywords: [monotonic reads, sticky sessions, failover]
cluster:
  nodes: 3
  program: causal
  options: { antiEntropyInterval: 500ms, dependencyTimeout: 300ms }
  disk: { fsyncLatency: 1ms }
network:
  latency: 5ms
  links: [{ from: n1, to: n2, latency: 400ms }]
workload:
  clients: [eve, ed]
  target: sticky
  policy: { preset: failover, timeout: 100ms }
  session: none
  overrides: { ed: { target: n1 } }
  script:
    - { at: 50ms, client: ed, write: [news, morning] }
    - { at: 200ms, client: ed, write: [news, evening] }
    - { at: 300ms, client: eve, read: news }
    - { at: 400ms, client: eve, read: news }
    - { at: 800ms, client: eve, read: news }
faults:
  - { at: 350ms, crash: n1, for: 1s }
run: { until: 1500ms }
seed: 1
params:
  session: { path: workload.session, choices: [none, token], label: session state }
  target: { path: workload.target, choices: [sticky, n3], label: eve's replica }
checks: [monotonic-reads: invalid, read-your-writes, causal/*]
metrics: [read-latency mean, operations-ok, operations-fail]
predict:
  question: "eve has read the evening news, and n1 has crashed. Her next read will reach n2 at about 500 ms. What does she get?"
  at: 390ms
  choices: ["The evening news", "The morning news", "An empty result"]
  answer: 2
  revealAt: 515ms
  explanation: By then n2 has only the morning news, and it does not know what eve has seen.
claims:
  - { description: "First eve sees the evening news.", expect: 'result(eve, 1) == "evening"' }
  - { description: "Then she sees the morning news.", expect: 'result(eve, 2) == "morning"' }
  - { description: "Later she sees the evening news again.", expect: 'result(eve, 3) == "evening"' }
  - { description: "Monotonic reads is violated.", expect: "check(monotonic-reads) == invalid" }
  - { description: "Read your writes holds: eve has written nothing.", expect: "check(read-your-writes) == valid" }
  - description: With a token and with n1 cut off from the other replicas, the second read waits for n1 to restart.
    with:
      session: token
      faults: [{ at: 150ms, cut: [n1, [n2, n3]] }, { at: 350ms, crash: n1, for: 1s }]
      workload.script[4].at: 1700ms
      run.until: 2s
    expect: 'result(eve, 2) == "evening" and metric(read-latency max) == 1130ms'
  - { description: "n2 delays the read by 6 ms, until it has the evening news.", with: { session: token }, expect: "result(eve, 2) == \"evening\" and metric(read-latency max) == 116ms and check(monotonic-reads) == valid" }
lesson: ./monotonic-reads.md
next: consistency/causality-violation
view: { selected: n2, figure: { kind: history } }
