lightcone: 2
title: Where a retry storm begins
concept: overload
summary: A server stands still for a second. Each client repeats a request once. Above half of the server's rate the queue never ends.
keywords: [metastable failure, retry storm, breaking point]
# A server of rate μ = 300/s, r = 1 retry after a time-out, λ requests a second. While the queue is longer than the time-out, each
# request comes 1 + r times. So the queue never ends if (1 + r)λ > μ, that is from 150/s on (Bronson et al., HotOS 2021):
#   lightcone threshold validation/metastability --vary rate=50/s..290/s --condition recovered
cluster: { nodes: 1, program: service, options: { serviceTime: exponential(3333us) } }
network: { latency: 0 }
workload:
  clients: 50
  rate: 100/s
  mix: { read: 100 }
  timeout: 200ms
  deadline: 400ms
faults:
  - { at: 5s, pause: n1, for: 1s }
run: { until: 70s }
params:
  outage: { path: "faults[0].for", range: [100ms, 10s], label: the server stands still for }
  rate: { path: workload.rate, range: [50/s, 290/s], label: requests }
metrics: [operations-ok, operations-fail]
claims:
  - description: The queue of a second is gone after two more, and from then on every request is answered.
    expect: metric(operations-fail, from=10s, to=69s) == 0
  - description: While it is longer than the time-out, nobody is answered in time.
    expect: metric(operations-ok, from=5200ms, to=6s) == 0
