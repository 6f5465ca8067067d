import { expect, it } from "vitest";
import { parseScenario } from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

const SOURCE = `lightcone: 2
title: Regions
services:
  lb: { program: load-balancer, calls: web }
  web: { replicas: 3, serviceTime: 5ms, calls: db }
  db: { program: quorum }
clients: { p: { calls: lb, count: 2, rate: 40/s, mix: { write: 1 } } }
network: { regions: { east: [web1, web2, db1, p1], west: [lb, db2, db3], edge: [p] } }
run: { until: 1s }
checks: []
`;

it.each([
  [
    "faults",
    "[{ at: 200ms, partition: [[east], [west]] }]",
    "[{ at: 200ms, partition: [[web1, web2, db1, p1], [lb, db2, db3]] }]",
  ],
  [
    "faults",
    "[{ at: 200ms, crash: east, for: 300ms }]",
    "[{ at: 200ms, crash: [web1, web2, db1], for: 300ms }]",
  ],
  [
    "faults",
    "[{ at: 200ms, slow-link: [edge, west], add: 9ms }]",
    "[{ at: 200ms, slow-link: [p, [lb, db2, db3]], add: 9ms }]",
  ],
  ["faults", "[{ at: 200ms, load: east, to: 90/s }]", "[{ at: 200ms, load: p1, to: 90/s }]"],
  ["services.db.initiallyDown", "[east]", "[db1]"],
  ["services.db.clocks", "{ west: { drift: 50% } }", "{ db2: { drift: 50% }, db3: { drift: 50% } }"],
  ["services.web.cpuPerEvent", "{ web2: 1ms, east: 3ms }", "{ web1: 3ms, web2: 1ms }"],
  [
    "services.web.nodeOptions",
    "{ east: { serviceTime: 9ms } }",
    "{ web1: { serviceTime: 9ms }, web2: { serviceTime: 9ms } }",
  ],
  ["services.lb.weights", "{ east: 4 }", "{ web1: 4, web2: 4 }"],
  ["clients.p.overrides", "{ east: { maxOperations: 1 } }", "{ p1: { maxOperations: 1 } }"],
])("expands a region in %s to its nodes: %s", (path, withRegion, withNodes) => {
  const fingerprint = (value: string): string => resultOf(open(SOURCE, [[path, value]])).fingerprint;
  expect(fingerprint(withRegion)).toBe(fingerprint(withNodes));
});

it("computes a metric of a region over its clients or its replicas", () => {
  const names = ["operations-ok of east", "requests of east", "operations-ok of p1", "requests of web1 web2"];
  const values = Object.values(resultOf(open(SOURCE, [["metrics", JSON.stringify(names)]])).metrics);
  expect(values.slice(0, 2)).toEqual(values.slice(2));
});

it.each([
  ["{ at: 1ms, crash: edge }", { problem: 'the region "edge" has no replicas' }],
  ["{ at: 1ms, load: west, to: 1/s }", { problem: 'the region "west" has no clients' }],
  ["{ at: 1ms, pause: eest }", { nearest: "east" }],
  ["{ at: 1ms, partition: [[east], [db1]] }", { problem: '"db1" is in two groups of the partition' }],
])("rejects %s", (fault, error) => {
  expect(parseScenario(`${SOURCE}faults: [${fault}]`, "t.yaml")).toMatchObject({
    error: [{ line: 11, ...error }],
  });
});
