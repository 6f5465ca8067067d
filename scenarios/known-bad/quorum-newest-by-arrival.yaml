lightcone: 2
title: "Known bad: the last arrival counts as the newest version"
concept: replication
summary: An older write arrives late at one replica and replaces a newer one. A read from there returns the old value.
keywords: [stale read, last write wins]
cluster:
  nodes: 3
  program: quorum
  options: { n: 3, r: 1, w: 3, readRepair: false, timeout: 400ms, bug: newest-by-arrival }
network:
  latency: 5ms
  links:
    - { from: n1, to: n3, latency: 100ms } # the older write's copy for n3
workload:
  clients: 3
  policy: { preset: failover, timeout: 1s }
  overrides: { c1: { target: n1 }, c2: { target: n2 }, c3: { target: n3 } }
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 150ms, client: c2, write: [x, 2] }
    - { at: 300ms, client: c2, read: x }
    - { at: 600ms, client: c3, read: x }
run: { until: 2s }
params:
  bug: { path: cluster.options.bug, choices: [none, newest-by-arrival] }
checks: [linearizable: invalid, quorum/*, quorum/monotonic-versions: invalid]
metrics: [stale-reads, operations-ok]
claims:
  - { description: "All three replicas acknowledged 2, and c2 reads it.", expect: "outcome(c2, 1) == ok and result(c2, 2) == 2" }
  - { description: "n3 holds 1 again.", expect: "violated(quorum/monotonic-versions) and result(c3, 1) == 1" }
  - { description: The history is not linearizable., expect: "check(linearizable) == invalid" }
