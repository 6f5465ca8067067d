lightcone: 2
title: Embed or reference
concept: services
summary: One blog stores comments inside their post, and another stores them separately. The first reads faster, until its documents grow.
keywords: [data modeling, document database, embedding, referencing, unbounded array, aggregate]
services:
  embedded:
    concurrency: 50
    endpoints:
      show: documents.read
      comment: { update: documents, write: cas, maxAttempts: 10 }
  documents: { program: single-node, nodes: 1, valueSize: 21kB }
  referenced:
    concurrency: 50
    endpoints:
      show: [rows.read, { call: rows.read, repeat: 20, batch: 20 }]
      comment: { call: rows.write, keys: 100000 }
  rows: { program: single-node, nodes: 1, valueSize: 1kB }
clients:
  embedded-readers: { calls: embedded.show, rate: 10/s, keys: 3, policy: { timeout: 2s } }
  embedded-writers: { calls: embedded.comment, rate: 5/s, keys: 3, policy: { timeout: 2s } }
  referenced-readers: { calls: referenced.show, rate: 10/s, keys: 3, policy: { timeout: 2s } }
  referenced-writers: { calls: referenced.comment, rate: 5/s, keys: 3, policy: { timeout: 2s } }
network: { latency: 5ms, bandwidth: 20MB/s, clients: { latency: 0 } }
run: { until: 20s }
params:
  size: { path: services.documents.valueSize, choices: [21kB, 500kB], label: size of a post with its comments }
metrics: [latency p50 of embedded-readers, latency p50 of referenced-readers, latency p50 of embedded-writers, latency p50 of referenced-writers, update-conflicts]
predict:
  question: "Embedding shows a post with one read instead of two. Which design adds a comment faster?"
  choices: ["Embedding", "Referencing", "Both take the same time"]
  answer: 2
  revealAt: 5s
  explanation: "An embedded comment changes the whole document, which is read and then written. A referenced comment is one small write."
claims:
  - { description: "With embedding, showing a post takes about 11 ms and adding a comment about 22 ms.", expect: "metric(latency p50 of embedded-readers) > 10.5ms and metric(latency p50 of embedded-readers) < 11.5ms and metric(latency p50 of embedded-writers) > 21.5ms and metric(latency p50 of embedded-writers) < 22.5ms" }
  - { description: "With referencing, showing a post takes about 21 ms and adding a comment about 10 ms.", expect: "metric(latency p50 of referenced-readers) > 20.5ms and metric(latency p50 of referenced-readers) < 21.5ms and metric(latency p50 of referenced-writers) > 9.5ms and metric(latency p50 of referenced-writers) < 10.5ms" }
  - { description: "Only embedded comments conflict with each other.", expect: "metric(update-conflicts of embedded) > 0 and metric(update-conflicts of referenced) == 0" }
  - { description: "With large documents, embedding is slower for reads too.", with: { size: 500kB }, expect: "metric(latency p50 of embedded-readers) > 1.5 * metric(latency p50 of referenced-readers)" }
lesson: ./embed-or-reference.md
next: storage/btree-or-lsm
view:
  result: "A post takes {latency p50 of embedded-readers} embedded, and {latency p50 of referenced-readers} referenced"
  figure: { kind: time-series, title: Latency of the two data models, series: [latency-p50 of embedded-readers as Embedded read, latency-p50 of referenced-readers as Referenced read, latency-p50 of embedded-writers as Embedded write, latency-p50 of referenced-writers as Referenced write], interval: 2s }
