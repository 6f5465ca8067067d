lightcone: 2
title: A retry storm outlives its cause
concept: overload
summary: A database pauses for half a second. Its clients retry, and less than two seconds later no request succeeds any more.
keywords: [retry storm, metastable failure, outage, overload, retries without backoff]
cluster: { nodes: 1, program: single-node, cpuPerEvent: 2ms }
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
metrics: [operations-ok, operations-fail, latency p50]
predict:
  question: "The database can answer 500 requests a second, and its clients send 350. It resumes now, after a pause of half a second. When does the system recover for good?"
  at: 2.5s
  choices: [Within a second, "After a few seconds, when the queue is empty", "Not while the load and the retries continue"]
  answer: 3
  revealAt: 6s
  explanation: Responses resume at once, but clients retry after 200 ms, so the queue keeps growing. From about 3.8 s on, every response arrives after its client has given up.
claims:
  - { description: "Before the pause every request is answered.", expect: "metric(operations-fail, from=0s, to=1.5s) == 0 and metric(operations-ok, from=1s, to=2s) > 0" }
  - { description: "From two seconds after the pause on, no request succeeds.", expect: "metric(operations-ok, from=4.5s, to=10s) == 0" }
lesson: ./retry-storm.md
next: overload/stall-tolerance
view: { selected: n1 }
