lightcone: 2
title: How long a stall, at how much load?
concept: overload
summary: Below a third of its capacity, a database recovers from any stall. Above that, the higher the load, the shorter the stall that starts a retry storm.
keywords: [metastable failure, phase diagram, vulnerable state, breaking point, retry storm]
services:
  db: { serviceTime: 5ms }
clients:
  people: { calls: db, count: 10, rate: 120/s, mix: { read: 100 }, policy: { timeout: 500ms, retry: { maxAttempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 3s, pause: db, for: 2s }
run: { until: 40s, record: metrics }
params:
  stall: { path: "faults[0].for", range: [100ms, 5s], label: the database stands still for }
  load: { path: clients.people.rate, range: [20/s, 190/s], label: requests }
metrics: [recovered, recovery-time]
claims:
  - { description: "At 120 requests a second, two seconds are too long.", expect: "metric(recovered) == 0" }
  - { description: "At 180 requests a second, the database recovers from a 400 ms stall.", with: { stall: 400ms, load: 180/s }, expect: "metric(recovered) == 1" }
  - { description: "Four seconds are survived at 60 requests a second, after a while.", with: { stall: 4s, load: 60/s }, expect: "metric(recovered) == 1 and metric(recovery-time) > 10s" }
  - { description: "At 80 requests a second, a single second is too long.", with: { stall: 1s, load: 80/s }, expect: "metric(recovered) == 0" }
lesson: ./stall-tolerance.md
next: overload/metastable-failure
