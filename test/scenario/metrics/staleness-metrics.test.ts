import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

/** A leader that serves reads locally is partitioned together with a client, which then reads an overwritten value. */
const scenario = open(`lightcone: 2
title: T
cluster: { program: raft, nodes: 3, options: { initialLeader: n1, reads: local } }
network: { latency: 1ms }
workload:
  clients: 2
  target: random
  script:
    - { at: 100ms, client: c1, write: [x, 1] }
    - { at: 200ms, client: c1, read: x }
    - { at: 1500ms, client: c2, write: [x, 2] }
    - { at: 2500ms, client: c1, read: x }
    - { at: 2600ms, client: c1, write: [x, 3] }
faults: [{ at: 500ms, partition: [[n1, c1], [n2, n3, c2]] }]
run: { until: 3s }
metrics: [staleness p50, staleness max, staleness-versions max, stale-reads, availability]
claims:
  - { description: Fresh at first, expect: "metric(staleness max, to=1s) == 0ms" }
  - { description: Stale later, expect: "metric(staleness p50, from=1s) > 400ms" }
`);

it("reports staleness for the whole run and for a time span, and availability", () => {
  const run = createRun(scenario);
  run.advance();
  const { metrics, claims } = run.result();
  expect(metrics).toMatchObject({
    "staleness p50": 0,
    "staleness-versions max": 1,
    "stale-reads": 1,
    // The last write is still in flight.
    availability: 1,
  });
  expect(metrics["staleness max"]).toBeGreaterThan(400);
  expect(metrics["staleness max"]).toBeLessThan(1000);
  expect(claims.map(({ verdict }) => verdict)).toEqual(["valid", "valid"]);
});
