lightcone: 2
title: Retry amplification across tiers
concept: services
summary: Three tiers each make three attempts. The database fails and receives 27 requests for every user request.
keywords: [retry amplification, nested retries, retry budget, multi-tier, work amplification]
services:
  gateway: { concurrency: 100, serviceTime: 1ms, calls: orders, policy: { retry: { maxAttempts: 3, initialBackoff: 10ms } } }
  orders: { concurrency: 100, serviceTime: 1ms, calls: db, policy: { retry: { maxAttempts: 3, initialBackoff: 10ms } } }
  db: { concurrency: 100, serviceTime: 1ms, errorRate: 100% }
clients:
  people: { calls: gateway, count: 1, rate: 10/s, arrivals: constant, until: 10050ms, mix: { read: 100 }, policy: { retry: { maxAttempts: 3, initialBackoff: 10ms } } }
network: { latency: 1ms }
run: { until: 12s }
params:
  client: { path: clients.people.policy.retry.maxAttempts, choices: [1, 3], label: attempts of the client }
  gateway: { path: services.gateway.policy.retry.maxAttempts, choices: [1, 3], label: attempts of the gateway }
  budget: { path: services.orders.policy.retryBudget.maxTokens, choices: [50], label: retry tokens of orders }
metrics: [operations, requests of gateway, requests of orders, requests of db]
predict:
  question: "Each of the three callers makes up to three attempts. How many requests does the database receive for one user request?"
  choices: ["7", "27", "9"]
  answer: 2
  revealAt: 2s
  explanation: "Each attempt of one tier starts three attempts of the next: 3 × 3 × 3."
claims:
  - { description: "100 user requests become 300 requests at the gateway, 900 at the orders service, and 2,700 at the database.", expect: "metric(operations) == 100 and metric(operations-ok) == 0 and metric(requests of gateway) == 300 and metric(requests of orders) == 900 and metric(requests of db) == 2700" }
  - { description: "If only the orders service retries, the database receives 300 requests.", with: { client: 1, gateway: 1 }, expect: "metric(requests of db) == 300" }
  - { description: "If all tiers retry and only the orders service has a retry budget, the database receives 910 requests.", with: { budget: 50 }, expect: "metric(requests of db) == 910" }
  - { description: "If only the orders service retries and it has a retry budget, the database receives 110 requests.", with: { client: 1, gateway: 1, budget: 50 }, expect: "metric(requests of db) == 110" }
lesson: ./retry-amplification.md
next: services/token-lifetime
view:
  result: "{operations} requests cause {requests of db} database calls"
  figure:
    kind: time-series
    title: Calls per tier
    series: [offered-load of db as Database, offered-load of orders as Orders, offered-load of gateway as Gateway, new-requests as Users]
    interval: 1s
    to: 10s
