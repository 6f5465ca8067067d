lightcone: 2
title: Publish and subscribe
concept: messages
summary: Two services react to every order, and one of them is down. Through a topic, the other one and the customers notice nothing.
keywords: [pub/sub, publish-subscribe, topic, fan-out, consumer group, event-driven, temporal decoupling]
services:
  checkout: { concurrency: 50, serviceTime: 5ms, calls: orders, policy: { timeout: 500ms } }
  orders:
    program: stream
    partitions: 2
    consumerGroups: { invoices: { consumer: billing }, receipts: { consumer: email } }
  billing: { concurrency: 2, serviceTime: 10ms }
  email: { concurrency: 2, serviceTime: 20ms }
clients:
  people: { calls: checkout, rate: 30/s, keys: 1000, mix: { write: 100 }, until: 38s, policy: { timeout: 2s } }
faults:
  - { at: 5s, crash: email, for: 15s }
run: { until: 40s }
metrics: [availability, requests-served of billing, requests-served of email, messages-lost, operations-ok]
predict:
  question: "The email service is about to be down for 15 s. What happens to the orders of that time?"
  at: 4900ms
  choices: ["They fail", "They succeed, but get no email", "They succeed, and their emails come late"]
  answer: 3
  revealAt: 35s
  explanation: "The topic keeps each message, and each subscriber reads at its own pace."
claims:
  - { description: "Every order succeeds, and billing keeps up during the outage.", expect: "metric(availability) == 100% and metric(requests-served of billing from 5s to 20s) > 400" }
  - { description: "The email service catches up, and no message is lost.", expect: "metric(requests-served of email) >= metric(operations-ok) and metric(messages-lost) == 0" }
  - { description: "With direct calls, every order fails during the outage.", with: { services.checkout.calls: [billing, email] }, expect: "metric(availability from 6s to 19s) == 0" }
  - { description: "With a retention of 5 s, more than 250 emails are never sent.", with: { services.orders.retention: 5s }, expect: "metric(availability) == 100% and metric(messages-lost) > 250" }
lesson: ./publish-subscribe.md
next: messages/consumer-lag
view:
  result: "{availability} of orders succeed"
  figure:
    kind: time-series
    title: Messages processed by each subscriber
    series: [throughput of billing as Billing, throughput of email as Email]
    interval: 1s
