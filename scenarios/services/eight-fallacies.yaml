lightcone: 2
title: The eight fallacies
concept: services
summary: A page that works on a perfect network meets five ordinary problems, one after another. Each one breaks an assumption in its design.
keywords: [fallacies of distributed computing, packet loss, latency, bandwidth, topology, assumptions]
services:
  site:
    concurrency: 1000
    endpoints: { page: [{ call: proxy.item, repeat: 20, concurrency: 1, batch: 1 }] }
    policy: { timeout: 1s }
  proxy: { program: load-balancer, calls: catalog, algorithm: round-robin, policy: { timeout: 1s } }
  catalog: { replicas: 3, concurrency: 20, endpoints: { item: { serviceTime: 1ms } } }
clients:
  people: { calls: site.page, rate: 10/s, arrivals: constant, policy: { timeout: 1s } }
network: { latency: 200us }
faults:
  - { at: 3s, for: 4s, packet-loss: [site, proxy], probability: 5%, label: Packet loss }
  - { at: 10s, for: 4s, slow-link: [site, proxy], add: 60ms, label: Latency }
  - { at: 17s, for: 4s, crash: catalog1, label: Crash }
  - { at: 24s, reconfigure: proxy, to: { rateLimit: 50/s }, label: Limit }
  - { at: 28s, reconfigure: proxy, to: { rateLimit: 1000/s }, label: Lifted }
  - { at: 31s, for: 4s, slow-node: catalog2, factor: 200, label: Slow node }
run: { until: 42s }
metrics: [availability, availability to 3s]
predict:
  question: "A page needs 20 calls. The network is about to lose 5% of those calls. How many pages load?"
  at: 2900ms
  choices: ["About 95%", "About a third", "None"]
  answer: 2
  revealAt: 8s
  explanation: "All 20 calls must arrive, and 0.95 to the power of 20 is 36%."
claims:
  - { description: "On a perfect network, every page loads.", expect: "metric(availability to 3s) == 100%" }
  - { description: "With 5% packet loss, about a third of the pages load.", expect: "metric(availability from 3s to 7s) > 25% and metric(availability from 3s to 7s) < 50%" }
  - { description: "During each of the other problems, almost no page loads.", expect: "metric(availability from 10s to 13s) < 5% and metric(availability from 17s to 20s) < 5% and metric(availability from 25s to 28s) < 5% and metric(availability from 31s to 34s) < 5%" }
  - description: With one batched call, a short timeout and retries, over 99% of the pages load.
    with: { "services.site.endpoints.page[0].batch": 20, services.site.policy: { timeout: 250ms, retry: { maxAttempts: 4, initialBackoff: 10ms } } }
    expect: metric(availability) > 99%
  - description: The batch alone is not enough when a server is down, and a third of the pages fail.
    with: { "services.site.endpoints.page[0].batch": 20 }
    expect: metric(availability from 18s to 21s) > 60% and metric(availability from 18s to 21s) < 75%
  - description: With items of 100 kB on links of 1 MB/s, no page loads in time.
    with: { services.catalog.endpoints.item.responseSize: 100kB, network.bandwidth: 1MB/s }
    expect: metric(availability) == 0%
  - description: With a TLS handshake for each call, the proxy runs out of CPU, and almost no page loads.
    with: { network.connections: { protocol: http1.1, tls: 1.3, maxRequests: 1, handshakeCpuTime: 10ms } }
    expect: metric(availability) < 5%
  - description: An intruder uses up the proxy's rate limit, and almost no page loads.
    with: { clients.intruder: { calls: proxy.item, rate: 2000/s, from: 36s } }
    expect: metric(availability of people from 38s) < 5%
lesson: ./eight-fallacies.md
next: services/readers-first
view:
  result: "{availability} of pages load"
  figure:
    kind: time-series
    title: Pages that load
    series: [availability]
    interval: 1s
    variants:
      - { name: 20 calls in sequence }
      - name: One batch with retries
        with: { "services.site.endpoints.page[0].batch": 20, services.site.policy: { timeout: 250ms, retry: { maxAttempts: 4, initialBackoff: 10ms } } }
