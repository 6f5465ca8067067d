lightcone: 2
title: Token lifetime
concept: services
summary: The identity provider is down for five minutes. Users fail one by one as their 15-minute tokens expire.
keywords: [JWT, access token, OAuth, authentication, authorization, revocation, refresh ahead]
services:
  api:
    concurrency: 100
    endpoints:
      get: { readOnly: true, call: identity, policy: { timeout: 1s }, cache: { ttl: 15min, per: tenant } }
  identity: { concurrency: 10, serviceTime: 20ms }
clients:
  # One user logs in every 15 s, so the tokens have evenly spread ages when the full load starts.
  people: { calls: api.get, count: 60, rate: 4/min, arrivals: constant, policy: { timeout: 2s } }
network: { latency: 1ms }
faults:
  - { at: 901s, load: people, to: 3/s }
  - { at: 16min, crash: identity, for: 5min }
run: { until: 37min }
params:
  lifetime: { path: services.api.endpoints.get.cache.ttl, choices: [1min, 15min], label: token lifetime }
  refresh: { path: services.api.endpoints.get.cache.refreshAhead, choices: [50%], label: refresh after }
  outage: { path: "faults[1].for", choices: [5min, 20min], label: outage duration }
metrics: [error-rate from 16min to 21min, requests of identity]
predict:
  question: "The identity provider is about to be down for five minutes. How many API requests fail during the outage?"
  at: 959s
  choices: ["None", "About one in six", "About one in three"]
  answer: 2
  revealAt: 21min
  explanation: "The share of expired tokens grows from zero to a third, so it averages a sixth."
claims:
  - { description: "About a sixth of the requests fail with 15-minute tokens and a five-minute outage, and the error rate reaches about a third by the end.", expect: "metric(error-rate from 16min to 21min) > 0.14 and metric(error-rate from 16min to 21min) < 0.2 and metric(error-rate from 1240s to 21min) > 0.3 and metric(error-rate from 1240s to 21min) < 0.37" }
  - { description: "If tokens are refreshed at half of their lifetime, no request fails.", with: { refresh: 50% }, expect: "metric(error-rate) == 0" }
  - { description: "With one-minute tokens, about 90% of requests fail during the outage.", with: { lifetime: 1min }, expect: "metric(error-rate from 16min to 21min) > 0.87 and metric(error-rate from 16min to 21min) < 0.95" }
  - { description: "If the provider stops issuing tokens, the last token is accepted for almost 15 more minutes.", with: { outage: 20min }, expect: "metric(operations-ok from 30min to 31min) > 0 and metric(operations-ok from 31min to 36min) == 0" }
  - { description: "Refreshing ahead roughly doubles the number of token renewals.", with: { refresh: 50% }, expect: "metric(requests of identity from 22min) > 105 and metric(requests of identity from 22min) < 125" }
  - { description: "Without refreshing ahead, the provider issues about four tokens per minute.", expect: "metric(requests of identity from 22min) > 55 and metric(requests of identity from 22min) < 65" }
lesson: ./token-lifetime.md
next: services/lock-contention
view:
  result: "{error-rate from 16min to 21min} of requests fail in the outage"
  figure: { kind: time-series, series: [availability], from: 10min, to: 25min }
