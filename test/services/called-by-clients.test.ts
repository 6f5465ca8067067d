import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

it("responds to clients after the service time and rejects requests beyond maxInFlight", () => {
  const scenario = open(`lightcone: 2
title: A service that admits two requests
cluster: { nodes: 1, program: service, options: { serviceTime: 20ms, maxInFlight: 2 } }
network: { latency: 5ms }
workload:
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 1s, client: c1, cas: [x, 1, 2] }
    - { at: 1s, client: c1, write: [x, 3] }
    - { at: 2s, client: c1, read: x }
run: { until: 3s }
checks: [linearizable]
`);
  const run = createRun(scenario);
  run.advance();
  const ends = valuesOf(run.cluster.history).filter(({ type }) => type !== "invoke");
  expect(ends.map(({ timeUs, f, type, error }) => [timeUs / 1000, f, type, error])).toEqual([
    [1010, "write", "fail", "rejected"],
    [1030, "write", "ok", undefined],
    [1050, "cas", "ok", undefined],
    [2030, "read", "ok", undefined],
  ]);
  expect(run.result().checks).toMatchObject([
    { name: "linearizable", verdict: "inapplicable", why: "service stores no data" },
  ]);
});
