lightcone: 1
title: A retry storm outlives its cause
concept: overload
summary: A database stands still for half a second. Its clients repeat their requests, and from then on no request is answered.
also: [retry storm, metastable failure, outage, overload, retries without backoff]
cluster: { nodes: 1, program: single-node, cpu: 2ms }
network: { latency: 1ms }
workload:
  clients: 20
  rate: 350/s
  mix: { read: 100 }
  timeout: 200ms
  deadline: 1s
faults:
  - { at: 2s, pause: n1, for: 500ms }
run: { until: 10s }
seed: 1
params:
  pause: { path: "faults[0].for", choices: [100ms, 200ms, 500ms], label: n1 stands still for }
  retry: { path: workload.retry, choices: [true, false], label: clients repeat requests }
  rate: { path: workload.rate, choices: [100/s, 200/s, 350/s], label: requests }
checks: [linearizable]
metrics: [operations ok, operations fail, latency p50]
predict:
  ask: "The database can answer 500 requests a second, and its clients send 350. It has stood still for half a second. When does it answer them again?"
  at: 2.5s
  choices: [Within a second, "After a few seconds, when the queue is empty", "Never, while the clients go on like this"]
  answer: 3
  seen: 6s
  why: Clients wait for 200 ms and then repeat a request. The queue is longer than that, so the database works only on requests that nobody waits for any more.
claims:
  - { say: "Before the pause every request is answered.", expect: "metric(operations fail, from=0s, to=1.5s) == 0 and metric(operations ok, from=1s, to=2s) > 0" }
  - { say: "From two seconds after the pause on, no request is answered.", expect: "metric(operations ok, from=4.5s, to=10s) == 0" }
lesson: ./retry-storm.md
next: overload/how-long-a-stall
view: { selected: n1 }
