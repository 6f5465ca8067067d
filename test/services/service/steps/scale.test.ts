import { describe, expect, it } from "vitest";
import { createRun, parseScenario, warningsOf } from "../../../../src/scenario/index.ts";
import { open, resultOf } from "../../../scenario/open.ts";
import { scaledRuns } from "../../../thorough.ts";

const COUNT = scaledRuns(10_000);

const text = (services: string, run = "until: 100s"): string => `lightcone: 2
title: Scale
network: { latency: 1ms }
services:
${services}
clients:
  c: { calls: s, policy: {}, script: [{ at: 0, client: c1, call: e0 }] }
run: { ${run} }`;

/** Returns a service `s` with the endpoints `e0`, `e1` and so on. */
const manyEndpoints = (count: number, stepOf: (index: number) => string): string =>
  `  s:\n    concurrency: ${count}\n    policy: {}\n    endpoints:\n` +
  Array.from({ length: count }, (_, index) => `      e${index}: ${stepOf(index)}`).join("\n");

describe("a service with thousands of endpoints", () => {
  it("runs a chain of calls through all endpoints", () => {
    const scenario = open(
      text(
        manyEndpoints(10_000, (index) => (index < 9_999 ? `s.e${index + 1}` : "db.read")) +
          "\n  db: { program: single-node }",
      ),
    );
    expect(warningsOf(scenario)).toEqual([]);
    expect(resultOf(scenario).operations).toMatchObject({ ok: 1 });
  });

  it("reports one short error if the endpoints call each other in a cycle", () => {
    expect(
      parseScenario(text(manyEndpoints(COUNT, (index) => `s.e${(index + 1) % COUNT}`)), "test.yaml"),
    ).toMatchObject({
      error: [{ problem: expect.stringMatching(/^.{50,200}the recursion is unbounded$/) as string }],
    });
  });

  it("limits the number of errors if every endpoint calls an unknown endpoint", () => {
    const parsed = parseScenario(text(manyEndpoints(COUNT, (index) => `s.f${index}`)), "test.yaml");
    expect(parsed.ok ? [] : parsed.error).toHaveLength(20);
  });
});

describe("a wide fan-out", () => {
  it("does not count the set of a task's children once for each child toward the memory limit", () => {
    const services = `  s: { concurrency: 2000, endpoints: { e0: { serviceTime: 1ms, repeat: 2000, concurrency: 2000 } } }`;
    const result = resultOf(open(text(services, "until: 100s, limits: { memory: 20MB }")));
    expect(result.exceededLimit).toBeUndefined();
    expect(result.operations).toMatchObject({ ok: 1 });
  });
});

describe("a fan-out that explodes", () => {
  const wide = (step: string, count: number): string =>
    `{ ${step}, repeat: ${count}, concurrency: ${count} }`;

  it.each([
    [
      "through calls",
      `e0: ${wide("call: s.e1", 100_000)}, e1: ${wide("call: s.e2", 100_000)}, e2: { serviceTime: 1s }`,
      "100050 pending events for 1 operation",
    ],
    [
      "in one request",
      `e0: ${wide(`steps: ${wide("serviceTime: 1s", 1000)}`, 1000)}`,
      "100050 pending events for 1 operation",
    ],
    [
      "in the queue of a pool",
      `e0: ${wide(`steps: ${wide("serviceTime: 1s, pool: p", 1000)}`, 1000)}`,
      "100 MB of memory",
    ],
  ])("%s stops at a simulation limit with the verdict `unknown`", (_where, endpoints, exceededLimit) => {
    const services = `  s: { concurrency: 100000, policy: {}, pools: { p: 1 }, endpoints: { ${endpoints} } }`;
    const memory = exceededLimit.includes("MB") ? "100MB" : "1GB";
    const run = createRun(open(text(services, `until: 100s, limits: { memory: ${memory} }`)));
    run.advance();
    expect(run.result()).toMatchObject({ verdict: "unknown", exceededLimit });
    expect(run.cluster.nowUs).toBeLessThan(10_000);
  });
});
