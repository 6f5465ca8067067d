lightcone: 2
title: "Known bad: a read that does not write back"
concept: consistency
summary: One client reads the new value, and a later one reads the old value. A read has to write back what it returns.
keywords: [stale read, read repair, new-old inversion]
cluster: { nodes: 3, program: abd, options: { bug: no-write-back } }
network: { latency: 5ms, links: [{ from: n1, to: [n2, n3], latencyByMessage: { Update: 200ms, QueryReply: 200ms } }] }
workload:
  clients: 3
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 130ms, client: c2, read: x }
    - { at: 200ms, client: c3, read: x }
  overrides: { c1: { target: n1 }, c2: { target: n1 }, c3: { target: n2 } }
run: { until: 1s }
params:
  bug: { path: cluster.options.bug, choices: [none, no-write-back] }
checks: [linearizable: invalid, abd/*]
metrics: [stale-reads, read-latency p50]
claims:
  - { description: "The first read returns what is being written.", expect: "result(c2, 1) == 1" }
  - { description: "A later read returns the old value.", expect: "result(c3, 1) == none" }
  - { description: "The history is not linearizable.", expect: "check(linearizable) == invalid" }
