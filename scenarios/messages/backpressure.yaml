lightcone: 2
title: Backpressure
concept: messages
summary: The last of three pipeline stages slows down. Its queue fills and blocks the previous stage, which in turn blocks the producers.
keywords: [flow control, backpressure, credits, bounded buffer, pipeline]
services:
  incoming: { program: queue, consumer: readers, maxLength: 50, overflow: block }
  readers: { replicas: 2, concurrency: 1, serviceTime: constant(10ms), calls: parsed }
  parsed: { program: queue, consumer: writers, maxLength: 50, overflow: block }
  writers: { replicas: 2, concurrency: 1, serviceTime: constant(10ms), calls: store }
  store: { program: single-node, nodes: 1 }
clients:
  sensors: { calls: incoming, count: 20, thinkTime: 150ms..250ms, until: 30s, mix: { read: 0, write: 100 }, keys: 20, policy: { preset: failover, timeout: 60s, deadline: 60s } }
network: { latency: 1ms }
faults:
  - { at: 8s, reconfigure: writers, to: { serviceTime: constant(200ms) } }
  - { at: 14s, reconfigure: writers, to: { serviceTime: constant(10ms) } }
run: { until: 32s }
checks: [at-least-once]
metrics: [goodput from 4s to 8s, goodput from 10s to 14s, queue-length max of parsed, queue-length max of incoming, updates-undelivered]
predict:
  question: "The last stage is about to slow down to ten measurements per second. What happens to the other 90 per second?"
  at: 7900ms
  choices: ["They pile up in front of the last stage", "They are dropped once the queues are full", "They are never sent, because the sensors wait"]
  answer: 3
  revealAt: 12s
  explanation: "Each full queue blocks the stage before it, all the way back to the sensors."
claims:
  - { description: "No queue holds more than 50 messages.", expect: "metric(queue-length max) <= 50" }
  - { description: "While the last stage is slow, ten measurements per second are accepted instead of about 100.", expect: "metric(goodput, from=10s, to=14s) <= 10/s" }
  - { description: "Before the slowdown, about 100 measurements per second arrive.", expect: "metric(goodput, from=4s, to=8s) > 95/s" }
  - { description: "Before the slowdown, neither queue is half full.", expect: "metric(queue-length max, from=0s, to=8s) < 25" }
  - { description: "The second queue fills within a second.", expect: "metric(queue-length max, node=parsed, from=8s, to=9s) == 50" }
  - { description: "The first queue fills within two seconds.", expect: "metric(queue-length max, node=incoming, from=8s, to=10s) == 50" }
  - { description: "A second after the slowdown ends, throughput is back to normal.", expect: "metric(goodput, from=15s, to=16s) > 90/s" }
  - { description: "No message is lost.", expect: "metric(updates-undelivered) == 0" }
  - { description: "The queues have drained 2.4 s after the slowdown ends.", expect: "metric(recovery-time) == 2.4s" }
  - { description: "If the second queue drops its oldest messages, the sensors keep their rate, but more than 400 measurements are lost.", with: { services.parsed.overflow: drop-oldest }, expect: "metric(goodput, from=10s, to=14s) > 90/s and metric(updates-undelivered) > 400" }
lesson: ./backpressure.md
next: messages/poison-message
view:
  result: "Sensors send {goodput from 4s to 8s}, then {goodput from 10s to 14s}"
  figure: { kind: time-series, series: [queue-length of parsed as Second queue (parsed), queue-length of incoming as First queue (incoming)] }
