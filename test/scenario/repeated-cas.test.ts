import { expect, it } from "vitest";
import { warningsOf } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

it.each([
  ["[db, db]", "{ update: 1 }", 1],
  ["[db, db]", "{ read: 1, write: 1 }", 0],
  ["[{ to: db, only: reads }, db]", "{ read: 1, cas: 1 }", 0],
])("warns only if calls: %s repeats a compare-and-set of the mix %s", (calls, mix, count) => {
  const scenario = open(`lightcone: 2
title: T
services: { app: { serviceTime: 10ms, calls: ${calls} }, db: { program: single-node, nodes: 1 } }
clients: { p: { calls: app, rate: 10/s, mix: ${mix} } }
run: { until: 10s }`);
  expect(warningsOf(scenario).filter((text) => text.includes("conflict with itself"))).toHaveLength(count);
});
