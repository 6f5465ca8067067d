lightcone: 2
title: A custom leader election
cluster:
  nodes: 3
  program: election
  options: { timeout: 150ms }
network: { latency: "lognormal(5ms, 0.5)" }
faults:
  - { at: 1s, crash: leader }
run: { until: 2s }
metrics: [time-to-leader, max-term, votes-cast, messages]
claims:
  - { description: The remaining nodes elect a new leader., expect: "leaders() == 1" }
  - { description: A majority votes after the crash., expect: "metric(votes-cast, from=1s) >= 2" }
