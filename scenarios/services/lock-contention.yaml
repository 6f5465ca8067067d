lightcone: 2
title: Lock contention and Amdahl's law
concept: services
summary: Each request holds a global lock for a tenth of its time. Beyond about ten threads, more threads add almost no throughput.
keywords: [Amdahl's law, mutex, critical section, multithreading, lock striping, scalability]
services:
  app:
    concurrency: 100
    locks: { table: { perKey: false } }
    endpoints:
      work:
        - { serviceTime: exponential(9ms) }
        - { lock: table, serviceTime: exponential(1ms) }
clients:
  threads: { calls: app.work, count: 32, thinkTime: 0, keys: 100, policy: {} }
network: { latency: 0 }
run: { until: 3s }
params:
  threads: { path: clients.threads.count, choices: [1, 4, 8, 16, 32], label: threads }
  perKey: { path: services.app.locks.table.perKey, choices: [false, true], label: one lock per key }
metrics: [goodput, latency mean]
predict:
  question: "One thread completes about 100 requests per second. How many do 32 threads complete?"
  choices: ["About 1,000 per second", "About 2,900 per second", "About 3,200 per second"]
  answer: 1
  revealAt: 1s
  explanation: "Each request holds the lock for 1 ms, which allows 1,000 requests per second."
claims:
  - { description: "With 32 threads, throughput is about 1,000 requests per second and latency is about 32 ms.", expect: "metric(goodput) > 950/s and metric(goodput) < 1050/s and metric(latency mean) > 30ms and metric(latency mean) < 34ms" }
  - { description: "With one lock per key, 32 threads complete about 3,200 requests per second.", with: { perKey: true, run.until: 1500ms }, expect: "metric(goodput) > 3050/s and metric(goodput) < 3350/s" }
  - { description: "One thread completes about 100 requests per second.", with: { threads: 1 }, expect: "metric(goodput) > 90/s and metric(goodput) < 110/s" }
  - { description: "Four threads complete about 380 requests per second.", with: { threads: 4 }, expect: "metric(goodput) > 360/s and metric(goodput) < 400/s" }
  - { description: "Eight threads complete about 700 requests per second.", with: { threads: 8 }, expect: "metric(goodput) > 670/s and metric(goodput) < 740/s" }
  - { description: "With 16 threads, throughput is about 980 requests per second and latency is about 16 ms.", with: { threads: 16 }, expect: "metric(goodput) > 940/s and metric(goodput) < 1030/s and metric(latency mean) > 15ms and metric(latency mean) < 17ms" }
lesson: ./lock-contention.md
next: services/lock-order-deadlock
view:
  result: "Throughput {goodput}, latency {latency mean}"
  figure:
    kind: curve
    title: Throughput
    vary: { threads: [1, 2, 4, 8, 12, 16, 24, 32] }
    metrics: [goodput as Throughput]
    limits: { One global lock: 1000 }
