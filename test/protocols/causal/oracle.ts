import { expect } from "vitest";
import { checkLevels, findModel } from "../../../src/checkers/index.ts";
import type { Cluster } from "../../../src/runtime/index.ts";
import { operationsOf } from "../store-cluster.ts";
import { badPatternOf } from "./bad-patterns.ts";

/** Several clients on few keys, so that many operations are concurrent. Each value is written once. */
export const workload = {
  clients: 4,
  thinkTime: "exponential(15ms)",
  keys: 2,
  mix: { read: 1, write: 1 },
  until: "3.5s",
};

/** Overrides that pin each client to one replica. */
export const pinnedClients = {
  c1: { target: "n1" },
  c2: { target: "n2" },
  c3: { target: "n3" },
  c4: { target: "n3" },
};

/** Returns the results of all reads, in invocation order. */
export const readResultsOf = (cluster: Cluster): unknown[] =>
  operationsOf(cluster)
    .filter(({ f }) => f === "read")
    .map(({ output }) => output);

export function verdictOf(cluster: Cluster, level: string): string {
  const model = findModel("key-value");
  if (!model.ok) throw new Error(model.error.problem);
  return checkLevels(operationsOf(cluster), model.value, [level]).results[level]!.verdict;
}

/** Returns the bad pattern in the history, if any, and asserts that the production checker agrees. */
export function findBadPattern(cluster: Cluster): string | undefined {
  const pattern = badPatternOf(operationsOf(cluster));
  expect(verdictOf(cluster, "causal-convergence")).toBe(pattern === undefined ? "valid" : "invalid");
  return pattern;
}
