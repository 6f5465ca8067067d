lightcone: 2
title: The newest first
concept: overload
summary: A service gets 30% more requests than it can serve. In arrival order, all of them time out after a few seconds. If it serves the newest first, three in four succeed.
keywords: [LIFO, adaptive LIFO, load shedding, CoDel, queue discipline]
services:
  support: { concurrency: 5, serviceTime: exponential(50ms) }
clients:
  people: { calls: support, count: 10, rate: 130/s, mix: { read: 100 }, policy: { timeout: 1s } }
network: { latency: 500us }
run: { until: 40s }
params:
  queue: { path: services.support.queueDiscipline, choices: [fifo, lifo], label: order of the queue }
  shed: { path: services.support.loadShedding, choices: [codel, timeout], label: requests are turned away by }
metrics: [operations-ok from 20s to 39s, operations from 20s to 39s, latency p50 from 20s to 39s]
claims:
  - { description: "In arrival order, no request is served in time after the first few seconds.", expect: "metric(operations-ok, from=6s, to=39s) == 0" }
  - { description: "If the newest request is served first, about three in four are served in time.", with: { queue: lifo }, expect: "metric(operations-ok, from=20s, to=39s) > metric(operations, from=20s, to=39s) * 0.7" }
  - { description: "With CoDel load shedding, about three in four are also served in time.", with: { shed: codel }, expect: "metric(operations-ok, from=20s, to=39s) > metric(operations, from=20s, to=39s) * 0.65" }
lesson: ./lifo-under-overload.md
next: overload/deadline-propagation
