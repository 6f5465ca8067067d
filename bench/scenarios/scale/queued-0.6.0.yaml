# queued.yaml in the scenario format of version 0.6.0.
lightcone: 1
title: A million queued requests
services:
  api: { slots: 600, work: exponential(50ms) }
clients:
  users: { calls: api, nodes: 50, rate: 10000/s, mix: { read: 80, write: 20 }, policy: { timeout: 1s, retry: { attempts: 3 } } }
network: { latency: 500us }
faults:
  - { at: 2s, pause: api, for: 2s }
run: { until: 60s, record: metrics }
metrics: [comes-back, operations ok]
