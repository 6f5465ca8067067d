import { expect, it } from "vitest";
import { hasServices } from "../../src/runtime/index.ts";
import { runOf } from "../services/harness.ts";

const STORE = "db: { program: single-node, nodes: 1 }";

it.each([
  ["a store", "s: { program: single-node, nodes: 1 }", false],
  ["a store with an outbox", `s: { program: single-node, nodes: 1, options: { cdc: db } }\n${STORE}`, false],
  ["a service", "s: { serviceTime: 1ms }", true],
  ["a cache", `s: { program: cache, calls: db }\n${STORE}`, true],
  ["a queue", `s: { program: queue, consumer: db }\n${STORE}`, true],
])("decides whether %s is a service", (_, services, expected) => {
  const { cluster } = runOf(services, "p: { calls: s, rate: 10/s }", "", "1s");
  expect(hasServices(cluster.nodes)).toBe(expected);
});
