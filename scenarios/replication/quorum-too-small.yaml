lightcone: 2
title: Quorums that need not overlap
concept: replication
summary: When r + w ≤ n, a read can miss the latest write, or the latest k. The odds can be calculated.
keywords: [stale read, eventual consistency, partial quorum, PBS]
# Copies reach the other replicas after two seconds, everything else takes a millisecond or two. So when an operation is
# answered only the set of replicas that took part counts, and which set that is is chance: a read misses the last write
# with probability C(n − w, r) / C(n, r), and the last k with its k-th power.
cluster:
  nodes: 3
  program: quorum
  options: { n: 3, r: 1, w: 1, placement: first, readRepair: false, timeout: 5s }
network:
  latency: 1ms..2ms
  links: [{ within: replicas, latencyByMessage: { Write: 2s } }]
workload: { clients: 1, target: random, mix: { read: 80, write: 20 }, thinkTime: 40ms }
run: { until: 10s }
seed: 1
params:
  r: { path: cluster.options.r, choices: [1, 2, 3], label: a read waits for }
  spread: { path: "network.links[0].latencyByMessage.Write", choices: [1ms, 50ms, 500ms, 2s], label: a copy is under way for }
  readRepair: { path: cluster.options.readRepair, choices: [true, false], label: read repair }
checks: [linearizable: invalid, quorum/*]
metrics: [fresh-reads, staleness-versions p50, staleness-versions p99, staleness p50, stale-reads, read-latency mean]
predict:
  question: A write waits for one of three replicas, a read for one of three, and copies travel slowly. What share of the reads is stale?
  choices: [About 11%, About 33%, About 67%, All but the first]
  answer: 3
  explanation: The latest write is on one replica of three. A read that asks one at random misses it in two cases of three.
claims:
  - { description: "About two reads of three are stale.", expect: "metric(fresh-reads) > 23% and metric(fresh-reads) < 43%" }
  - { description: "Half of the reads are at most one version behind, since (2/3)² is less than a half. Some are more than four behind.", expect: "metric(staleness-versions p50) <= 1 and metric(staleness-versions max) > 4" }
  - { description: "Every operation is answered.", expect: "metric(operations-ok) >= metric(operations) - 1" }
  - { description: "The client reads values older than its own writes.", expect: "check(linearizable) == invalid" }
lesson: ./quorum-too-small.md
next: replication/sloppy-quorum
view: { selected: n1 }
