lightcone: 2
title: "Zalando, 2019: cluster DNS runs out of memory"
concept: outages
summary: Retries multiply uncached DNS queries, and the DNS servers are killed for exceeding their memory limit. The failures cause more retries, so each restart ends in another kill.
keywords: [Zalando, Kubernetes, CoreDNS, OOM kill, ndots, CrashLoopBackOff, retries, DNS]
# The load is scaled down, and more than an hour is shortened to a minute.
services:
  aggregator:
    concurrency: 1000
    policies: { coredns: { timeout: 1s }, downstream: { timeout: 500ms } }
    endpoints:
      page:
        # Without a cache, and with ndots:5, a lookup takes 10 queries: A and AAAA for each of five names.
        - { call: coredns, repeat: 10, concurrency: 2 }
        - downstream
  coredns:
    replicas: 2
    concurrency: 1000
    serviceTime: 200ms
    memory: { limit: 100Mi, base: 40Mi, perRequest: 2Mi }
    startupTime: 1s
    versions: { v2: { memory: { limit: 2000Mi, base: 40Mi, perRequest: 2Mi } } }
  downstream: { concurrency: 1000, serviceTime: 20ms }
clients:
  shop: { calls: aggregator, count: 4, rate: 7/s, policy: { timeout: 3s, retry: { maxAttempts: 10, initialBackoff: 1s, multiplier: 1, jitter: 50%..100% } } }
network: { connections: {} }
faults:
  # The trigger: calls to one downstream service time out.
  - { at: 10s, pause: downstream, for: 12s, label: Downstream timeouts }
  # The on-call engineer raises the memory limit.
  - { at: 80s, deploy: coredns, version: v2, label: Memory limit raised }
run: { until: 110s }
metrics: [availability from 30s to 70s, restarts]
pair:
  sides:
    - { name: As it happened, description: CoreDNS has a memory limit of 100 MiB }
    - { name: With the fix, description: CoreDNS has a memory limit of 2000 MiB, with: &fix { services.coredns.memory.limit: 2000Mi, "faults[1].disabled": true } }
  outcomes:
    - { label: Successful requests from 30 s to 70 s, metric: availability from 30s to 70s }
    - { label: Out-of-memory kills, metric: restarts }
claims:
  - { description: "At the normal load, CoreDNS stays within its memory limit.", expect: "metric(restarts to 10s) == 0 and metric(availability to 8s) == 1" }
  - { description: "Long after the downstream service has recovered, the pods are killed whenever they start, and almost every page fails.", expect: "metric(restarts from 25s to 80s) >= 2 and metric(ready-replicas mean from 30s to 70s) < 0.3 and metric(availability from 30s to 70s) < 10%" }
  - { description: "The higher memory limit ends the outage.", expect: "metric(availability from 85s) == 1" }
  - { description: "With the higher limit from the start, retries still triple the queries, but the outage ends with its trigger.", with: *fix, expect: "metric(requests of coredns from 18s to 22s) > 3 * metric(requests of coredns from 4s to 8s) and metric(restarts) == 0 and metric(availability from 23s) == 1" }
  - { description: "A DNS cache in the application prevents it too.", with: { "services.aggregator.endpoints.page[0]": { cache: { ttl: 30s, per: all }, steps: { call: coredns, repeat: 10, concurrency: 2 } } }, expect: "metric(restarts) == 0 and metric(availability from 23s) == 1" }
view:
  figure: { kind: time-series, title: Page requests and their retries, series: [offered-load of shop as Requests with retries, goodput of shop as Successful, errors of shop as Failed], interval: 2s, annotations: [crash as DNS server out of memory] }
