lightcone: 2
title: Optimistic or pessimistic concurrency control
concept: transactions
summary: Optimistic transactions never wait, but abort if a value that they read has changed. Under contention, most of their work is wasted.
keywords: [optimistic concurrency control, OCC, two-phase locking, contention, abort rate]
cluster:
  nodes: 1
  program: transactional
  options: { isolation: serializable, concurrencyControl: optimistic, operationTime: 5ms }
network: { latency: 500us }
workload: { kind: transactions, clients: 8, thinkTime: exponential(5ms), keys: 10, length: [3, 3], mix: { write: 100 }, policy: {} }
run: { until: 3s }
params:
  control: { path: cluster.options.concurrencyControl, choices: [optimistic, pessimistic], label: concurrency control }
  keys: { path: workload.keys, choices: [10, 1000], label: number of keys }
metrics: [error-rate, goodput, latency mean, transaction-aborts]
predict:
  question: "Eight clients each update three of ten keys at a time. Which method commits more transactions?"
  at: 500ms
  choices: ["Optimistic, because no transaction waits", "Both commit the same number", "Pessimistic, because less work is wasted"]
  answer: 3
  revealAt: 2s
  explanation: "An optimistic transaction learns of a conflict only after it has done all of its work."
claims:
  - { description: "About half of the optimistic transactions abort, and fewer than 200 commit per second.", expect: "metric(error-rate) > 45% and metric(error-rate) < 60% and metric(goodput) < 200/s" }
  - { description: "With locks, transactions take longer, but more than 220 commit per second.", with: { control: pessimistic }, expect: "metric(goodput) > 220/s and metric(latency mean) > 20ms" }
  - { description: "With 1,000 keys, fewer than 3% of the optimistic transactions abort.", with: { keys: 1000 }, expect: "metric(error-rate) < 3%" }
lesson: ./optimistic-concurrency.md
next: transactions/without-commit-wait
view:
  result: "Goodput {goodput}, {error-rate} aborted"
  figure:
    kind: time-series
    title: Commits
    series: [goodput]
    interval: 500ms
    variants:
      - { name: Optimistic }
      - { name: Pessimistic, with: { control: pessimistic } }
