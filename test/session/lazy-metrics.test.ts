import { afterEach, beforeEach, expect, test } from "vitest";
import { controllers } from "../../src/controllers/index.ts";
import { protocols } from "../../src/protocols/index.ts";
import type { ProgramLoader } from "../../src/runtime/index.ts";
import { isFractionMetric, metricNames, setRegistry, unitOfMetric } from "../../src/scenario/index.ts";
import { services } from "../../src/services/index.ts";
import { createSession } from "../../src/session/index.ts";

const builtIn = { ...protocols, ...services, ...controllers };

// A program counts as loaded by the identity of its loader, so new loaders give a registry in which none is loaded.
beforeEach(() =>
  setRegistry(
    Object.fromEntries(
      Object.entries(builtIn).map(([name, load]) => [name, () => (load as ProgramLoader)()]),
    ),
  ),
);
afterEach(() => setRegistry(builtIn));

const source = (metric: string) => ({
  file: "shop.yaml",
  text: `lightcone: 2
title: Shop
services: { shop: {} }
clients: { people: { calls: shop, rate: 10/s } }
run: { until: 1s }
metrics: [${metric}]`,
});

test("knows the units of built-in metrics before any program is loaded", () => {
  expect(unitOfMetric("queue-age max of jobs")).toBe("ms");
  expect(isFractionMetric("hit-ratio")).toBe(true);
});

test("loads no other program for a metric of the scenario's own", async () => {
  const session = createSession(() => 0);
  expect((await session.open(source("utilization"))).ok).toBe(true);
  expect(metricNames()).not.toContain("cache-misses");
});

test("explains a metric of a program that the scenario does not run", async () => {
  const session = createSession(() => 0);
  expect((await session.open(source("cache-misses"))).ok).toBe(true);
  while (!(await session.advance(50)).done);
  const report = await session.evaluate();
  expect(report.metrics).toEqual([["cache-misses", null, ""]]);
  expect(JSON.stringify(report)).toContain("none of these nodes runs a program that reports it");
});

test("suggests a metric of a program that is not loaded", async () => {
  const session = createSession(() => 0);
  expect(await session.open(source("rebalnces"))).toMatchObject({ error: [{ nearest: "rebalances" }] });
});
