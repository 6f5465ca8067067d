lightcone: 2
title: Partial quorums
concept: replication
summary: Reads and writes each wait for only one of three replicas. How often does a read miss the latest write?
keywords: [stale read, eventual consistency, partial quorum, PBS]
# Replication takes two seconds, and every other message takes 1 to 2 ms. The result of an operation therefore depends only
# on which replicas took part, and that set is random: a read misses the latest write with probability
# C(n − w, r) / C(n, r), and the latest k writes with that probability to the power k.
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
  r: { path: cluster.options.r, choices: [1, 2, 3], label: read quorum (r) }
  replicationLag: { path: "network.links[0].latencyByMessage.Write", choices: [1ms, 50ms, 500ms, 2s], label: replication lag }
  readRepair: { path: cluster.options.readRepair, choices: [true, false], label: read repair }
checks: [linearizable: invalid, quorum/*]
metrics: [fresh-reads, staleness-versions p50, staleness-versions p99, staleness p50, stale-reads, read-latency mean]
predict:
  question: "The client writes several times per second. What fraction of its reads is stale?"
  choices: ["About one in nine", "About one in three", "About two in three", "Almost all"]
  answer: 3
  revealAt: 3s
  explanation: The latest write is on one replica, and a read picks one of three.
claims:
  - { description: "About two out of three reads are stale.", expect: "metric(fresh-reads) > 23% and metric(fresh-reads) < 43%" }
  - { description: "Half of the reads are at most one version behind, because (2/3)² is less than one half. Some are more than four versions behind.", expect: "metric(staleness-versions p50) <= 1 and metric(staleness-versions max) > 4" }
  - { description: "Every operation succeeds.", expect: "metric(operations-ok) >= metric(operations) - 1" }
  - { description: "The client reads values older than its own writes.", expect: "check(linearizable) == invalid" }
  - { description: "About one read in three is stale.", with: { r: 2 }, expect: "metric(fresh-reads) > 60% and metric(fresh-reads) < 72%" }
  - { description: "No read is stale, because r + w > n.", with: { r: 3 }, expect: "metric(stale-reads) == 0" }
  - { description: "Only about one read in ten is stale.", with: { replicationLag: 50ms }, expect: "metric(fresh-reads) > 87% and metric(fresh-reads) < 93%" }
lesson: ./quorum-too-small.md
next: replication/sloppy-quorum
view:
  selected: n1
  figure:
    kind: time-series
    title: Stale reads
    series: [reads as All reads, stale-reads]
    cumulative: true
