lightcone: 2
title: With and without commit wait
concept: pairs
summary: A post is acknowledged before other clients can see it, or only once they all can.
keywords: [commit wait, Spanner, TrueTime, side by side]
cluster:
  nodes: 2
  program: spanner
  options: { clockUncertainty: 20ms, commitWait: false }
  clocks: { n1: { offset: 18ms }, n2: { offset: -18ms } }
  disk: { fsyncLatency: 1ms }
network: { latency: 1ms }
workload:
  kind: transactions
  clients: [ann, ben]
  overrides: { ann: { target: n1 }, ben: { target: n2 } }
  script:
    - { at: 500ms, client: ann, txn: [[append, x, 1], [append, y, 1]] }
    - { at: 520ms, client: ben, txn: [[r, x], [r, y]] }
    - { at: 620ms, client: ben, txn: [[r, x], [r, y]] }
run: { until: 700ms }
seed: 1
params:
  clockUncertainty: { path: cluster.options.clockUncertainty, choices: [5ms, 20ms, 50ms], label: clock uncertainty }
checks: [strict-serializable: invalid]
metrics: [latency max]
pair:
  sides:
    - { name: Without commit wait, description: Acknowledges immediately }
    - { name: With commit wait, description: Like Spanner, with: { cluster.options.commitWait: true } }
  outcomes:
    - { label: Consistent, check: strict-serializable }
    - { label: Max latency, metric: latency max }
predict:
  question: ann posts at 500 ms, and ben reads at 520 ms. In which store can he miss a post that was already acknowledged?
  at: 499ms
  choices: [Only without commit wait, Only with commit wait, Both, Neither]
  answer: 1
  revealAt: 600ms
  explanation: With commit wait, ann's post is not acknowledged until every clock has passed its timestamp.
claims:
  - { description: "Without commit wait, ben misses the acknowledged post.", expect: "metric(latency max) < 20ms and check(strict-serializable) == invalid" }
  - { description: "With commit wait, the commit takes over 40 ms, and the history is strictly serializable.", with: { cluster.options.commitWait: true }, expect: "metric(latency max) > 40ms and check(strict-serializable) == valid" }
  - { description: "With commit wait, the post now takes 104 ms. Without it, nothing changes.", with: { clockUncertainty: 50ms }, expect: "metric(latency max) < 20ms and check(strict-serializable) == invalid" }
  - { description: "The wait is now too short, so ben misses an acknowledged post in both stores.", with: { clockUncertainty: 5ms }, expect: "check(strict-serializable) == invalid" }
  - { description: "A larger uncertainty lengthens the commit wait.", with: { clockUncertainty: 50ms, cluster.options.commitWait: true }, expect: "metric(latency max) >= 104ms and metric(latency max) < 104.5ms" }
  - { description: "Commit wait fails if the clocks exceed their uncertainty.", with: { clockUncertainty: 5ms, cluster.options.commitWait: true }, expect: "check(strict-serializable) == invalid" }
lesson: ./commit-wait.md
view: { figure: { kind: history, from: 480ms, to: 650ms } }
