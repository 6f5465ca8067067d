lightcone: 2
title: LIFO under overload
concept: overload
summary: A service receives 30% more requests than it can serve. With a FIFO queue, all of them time out after a few seconds. With LIFO, three in four succeed.
keywords: [queue discipline, LIFO, adaptive LIFO, load shedding, CoDel]
services:
  support: { concurrency: 5, serviceTime: exponential(50ms) }
clients:
  people: { calls: support, count: 10, rate: 130/s, mix: { read: 100 }, policy: { timeout: 1s } }
network: { latency: 500us }
run: { until: 40s }
params:
  queueDiscipline: { path: services.support.queueDiscipline, choices: [fifo, lifo], label: queue discipline }
  loadShedding: { path: services.support.loadShedding, choices: [codel, timeout], label: load shedding }
metrics: [operations-ok from 20s to 39s, operations from 20s to 39s, latency p50 from 20s to 39s]
predict:
  question: "The service completes 100 of the 130 requests that arrive each second. After ten seconds, how many succeed in time?"
  choices: ["None", "About 50 per second", "About 100 per second"]
  answer: 1
  revealAt: 8s
  explanation: "Every request waits behind a backlog that takes more than a second to serve."
claims:
  - { description: "With FIFO, no request is served in time after the first few seconds.", expect: "metric(operations-ok, from=6s, to=39s) == 0" }
  - { description: "With LIFO, about three in four requests are served in time.", with: { queueDiscipline: lifo }, expect: "metric(operations-ok, from=20s, to=39s) > metric(operations, from=20s, to=39s) * 0.7" }
  - { description: "With CoDel load shedding, about three in four requests are served in time.", with: { loadShedding: codel }, expect: "metric(operations-ok, from=20s, to=39s) > metric(operations, from=20s, to=39s) * 0.65" }
lesson: ./lifo-under-overload.md
next: overload/deadline-propagation
view:
  figure:
    kind: time-series
    title: Goodput by queue order
    series: [goodput, capacity]
    variants:
      - { name: Oldest first (FIFO) }
      - { name: Newest first (LIFO), with: { queueDiscipline: lifo } }
