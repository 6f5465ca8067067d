lightcone: 2
title: Retry storm threshold
concept: overload
summary: A server pauses for one second, and clients retry each request once. Above half of the server's capacity, the queue never drains.
keywords: [metastable failure, retry storm, breaking point, recovery threshold]
# A server of rate μ = 300/s, r = 1 retry after a timeout, λ requests per second. While the queueing delay exceeds the timeout, each
# request is sent 1 + r times. So the queue never drains if (1 + r)λ > μ, that is, above 150/s (Bronson et al., HotOS 2021):
#   lightcone threshold validation/metastability --vary rate=50/s..290/s --condition recovered
cluster: { nodes: 1, program: service, options: { serviceTime: exponential(3333us) } }
network: { latency: 0 }
workload:
  clients: 50
  rate: 100/s
  mix: { read: 100 }
  policy: { preset: failover, timeout: 200ms, deadline: 400ms }
faults:
  - { at: 5s, pause: n1, for: 1s }
run: { until: 70s }
params:
  outage: { path: "faults[0].for", range: [100ms, 10s], label: pause duration }
  rate: { path: workload.rate, range: [50/s, 290/s], label: request rate }
metrics: [operations-ok, operations-fail]
claims:
  - description: The one-second backlog drains within two more seconds, and every later request succeeds.
    expect: metric(operations-fail, from=10s, to=69s) == 0
  - description: While the queueing delay exceeds the timeout, no request succeeds.
    expect: metric(operations-ok, from=5200ms, to=6s) == 0
