lightcone: 2
title: A token brings the photo back
concept: consistency
summary: "The client carries a token that says what it has seen. A replica that has seen less waits before it answers."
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
  overrides: { c2: { target: n2, readTarget: n1 } }
  script:
    - { at: 200ms, client: c1, write: [photo, beach] }
    - { at: 300ms, client: c1, read: photo }
    - { at: 350ms, client: c2, read: photo }
    - { at: 700ms, client: c1, read: photo }
run: { until: 1s }
seed: 1
params:
  session: { path: workload.session, choices: [token, none], label: what a session carries }
  reads: { path: workload.readTarget, choices: [n1, n2, n3], label: where c1 reads }
checks: [read-your-writes, monotonic-reads, causal, causal/*]
metrics: [read-latency mean, write-latency mean, operations-ok]
predict:
  question: "As before, c1 writes to n1 at 200 ms and reads from n2 at 300 ms. This time it sends the token that n1 gave it. What happens?"
  at: 290ms
  choices: ["n2 answers at once: nothing", "n2 waits for the write, then answers", "n2 refuses"]
  answer: 2
  revealAt: 475ms
  explanation: The token says that the session has seen write 1 of n1. n2 does not have this write, so it lets the read wait until the write arrives at 466 ms.
claims:
  - { description: "The write is acknowledged.", expect: "outcome(c1, 1) == ok" }
  - { description: "Its author sees it.", expect: 'result(c1, 2) == "beach"' }
  - { description: "n2 let the read wait for the write, for more than 150 ms.", expect: "count(session-waits) == 1 and metric(read-latency mean, from=290ms, to=320ms) > 150ms" }
  - { description: "A session that has seen nothing does not wait.", expect: "metric(read-latency mean, from=340ms) < 15ms" }
  - { description: "Read your writes holds, and so does causal consistency.", expect: "check(read-your-writes) == valid and check(causal) == valid" }
  - description: If n1 crashes after it has passed the write on, c1 still reads its photo.
    with: { faults: [{ at: 250ms, crash: n1 }] }
    expect: 'result(c1, 2) == "beach" and check(read-your-writes) == valid'
lesson: ./session-token.md
next: consistency/monotonic-reads
view: { selected: n2 }
