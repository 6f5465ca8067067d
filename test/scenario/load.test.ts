import { describe, expect, it } from "vitest";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

const text = `lightcone: 2
title: A load that changes
cluster: { nodes: 1, program: single-node }
workload: { clients: 4, rate: 100/s, arrivals: constant }
run: { until: 60s }
`;

/** Returns the number of operations started in each 10 s interval, rounded to a multiple of 20. */
function begun(more: string, set: readonly (readonly [string, string])[] = []): (number | null)[] {
  const spans = ["0s to 10s", "10s to 20s", "20s to 30s", "30s to 40s", "40s to 50s", "50s to 60s"];
  const metrics = `metrics: [${spans.map((span) => `operations from ${span}`).join(", ")}]\n`;
  const run = createRun(open(text + more + metrics, set));
  run.advance();
  return Object.values(run.result().metrics).map((count) => Math.round(count! / 20) * 20);
}

describe("client load", () => {
  it("can be changed by a fault permanently, temporarily or with a ramp", () => {
    const plan = `faults:
  - { at: 10s, load: clients, to: 200/s }
  - { at: 30s, load: [c1, c2], to: 300/s, for: 10s }
  - { at: 40s, load: clients, to: 0/s, ramp: 10s }
`.replaceAll("clients", "[c1, c2, c3, c4]");
    expect(begun(plan)).toEqual([1000, 2000, 2000, 4000, 2000, 0]);
  });

  it("follows a piecewise linear rate", () => {
    expect(begun("", [["workload.rate", "[[0s, 0/s], [20s, 200/s], [20s, 50/s]]"]])).toEqual([
      500, 1500, 500, 500, 500, 500,
    ]);
  });
});

it("rejects a load fault that targets a replica", () => {
  expect(() => open(`${text}faults: [{ at: 1s, load: n1, to: 5/s }]\n`)).toThrow('unknown client "n1"');
});
