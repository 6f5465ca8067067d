lightcone: 2
title: Too slow to stay in the group
concept: messages
summary: A database stands still for ten seconds. After that everything works, and the consumers fall further and further behind.
keywords: [consumer lag, rebalance storm, max.poll.interval.ms, max.poll.records, kafka, consumer group]
services:
  orders: { program: stream, partitions: 6, consumerGroups: { billing: { consumer: workers, maxPollRecords: 50, maxPollInterval: 2s } } }
  workers: { replicas: 3, serviceTime: 20ms, calls: bank }
  bank: { program: single-node, nodes: 1 }
clients:
  people: { calls: orders, count: 5, rate: 90/s, keys: 600, mix: { write: 100 } }
network: { latency: 1ms }
faults:
  - { at: 20s, pause: bank, for: 10s }
run: { until: 120s }
params:
  maxPoll: { path: services.orders.consumerGroups.billing.maxPollInterval, choices: [2s, 30s], label: time that a worker may take }
  inFlight: { path: services.orders.consumerGroups.billing.maxPollRecords, choices: [10, 50], label: orders of a partition at once }
metrics: [consumer-lag max, rebalances, messages-processed, messages-redelivered]
predict:
  question: "The database is back at 30 s, and a thousand orders wait. 90 a second come, and the workers can do 135. When have they caught up?"
  at: 30s
  choices: [After about twenty seconds, After about a minute, Never]
  answer: 3
  revealAt: 75s
  explanation: Each worker now takes so many orders at once that it is held to be stuck. Others do its work again, and take even longer.
claims:
  - description: Before the database stands still, hardly any order waits.
    expect: metric(consumer-lag max, to=20s) < 20
  - description: When it is back, about a thousand do.
    expect: metric(consumer-lag max, from=30s, to=31s) > 900 and metric(consumer-lag max, from=30s, to=31s) < 1100
  - description: A minute and a half later it is about six thousand.
    expect: metric(consumer-lag max, from=118s, to=120s) > 5500 and metric(consumer-lag max, from=118s, to=120s) < 6500
  - description: In the last minute the workers process more than 6,000 orders, but the group's position advances by only about 2,000 (new orders minus the growth of the lag).
    expect: metric(requests-served of workers, from=60s) > 6000 and metric(operations-ok, from=60s) - metric(consumer-lag max, from=119.9s) + metric(consumer-lag max, from=59.9s, to=60s) > 1800 and metric(operations-ok, from=60s) - metric(consumer-lag max, from=119.9s) + metric(consumer-lag max, from=59.9s, to=60s) < 2200
  - description: Orders are billed again more than 2,000 times.
    expect: metric(updates-duplicated) > 2000
  - description: With thirty seconds in place of two no worker leaves. They do some 135 orders a second, and are done within half a minute.
    with: { maxPoll: 30s }
    expect: metric(rebalances) == 0 and metric(messages-processed, from=31s, to=41s) > 1300 and metric(consumer-lag max, from=60s) < 20
  - description: With ten orders of a partition at once, workers leave during the outage only, and catch up.
    with: { inFlight: 10 }
    expect: metric(rebalances, from=35s) == 0 and metric(consumer-lag max, from=70s) < 20
lesson: ./consumer-lag.md
next: messages/dual-write
