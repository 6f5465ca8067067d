lightcone: 2
title: Stall tolerance
concept: overload
summary: Below a third of its capacity, a database recovers from any stall. Above that, the higher the load, the shorter the stall that starts a retry storm.
keywords: [metastable failure, phase diagram, vulnerable state, breaking point, recovery threshold, retry storm]
services:
  db: { serviceTime: 5ms }
clients:
  people: { calls: db, count: 10, rate: 120/s, mix: { read: 100 }, policy: { timeout: 500ms, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 3s, pause: db, for: 2s }
run: { until: 40s, record: metrics }
params:
  stall: { path: "faults[0].for", range: [100ms, 5s], label: stall duration }
  load: { path: clients.people.rate, range: [20/s, 190/s], label: request rate }
metrics: [recovered, recovery-time]
predict:
  question: "Up to which load does this database recover from a stall of any length?"
  at: 2900ms
  choices: ["About 65 requests per second", "About 130 requests per second", "About 200 requests per second"]
  answer: 1
  revealAt: 10s
  explanation: "Three attempts triple the load, so only a third of the capacity is always safe."
claims:
  - { description: "At 120 requests per second, the database does not recover from a 2 s stall.", expect: "metric(recovered) == 0" }
  - { description: "At 180 requests per second, the database recovers from a 400 ms stall.", with: { stall: 400ms, load: 180/s }, expect: "metric(recovered) == 1" }
  - { description: "At 60 requests per second, the database recovers from a 4 s stall, but takes more than 10 s.", with: { stall: 4s, load: 60/s }, expect: "metric(recovered) == 1 and metric(recovery-time) > 10s" }
  - { description: "At 80 requests per second, the database does not recover from a 1 s stall.", with: { stall: 1s, load: 80/s }, expect: "metric(recovered) == 0" }
lesson: ./stall-tolerance.md
next: overload/metastable-failure
view:
  figure:
    kind: heat-map
    title: Runs that recover
    vary: { load: [60/s, 70/s, 80/s, 120/s, 180/s], stall: [400ms, 600ms, 1s, 2s, 4s] }
    metrics: [recovered]
