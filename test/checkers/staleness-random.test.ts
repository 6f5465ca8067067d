import { expect, it } from "vitest";
import { measureStaleness } from "../../src/checkers/index.ts";
import { toOperations, type Operation } from "../../src/history/index.ts";
import { createModelWorkloads } from "./model-workloads.ts";
import { createDraw, randomHistory } from "./random-history.ts";

/** Counts the versions that a read is behind, by scanning every write. */
function countBehind(read: Operation, since: number, operations: readonly Operation[]): number {
  return operations.filter(
    ({ key, f, type, invokeEntry, completeEntry }) =>
      key === read.key &&
      f !== "read" &&
      type === "ok" &&
      invokeEntry > since &&
      completeEntry < read.invokeEntry,
  ).length;
}

it("agrees with the definition on random histories with corrupted results", () => {
  const kind = createModelWorkloads().find(
    ({ model, about }) => model === "register" && about === "unique values",
  )!;
  let stale = 0;
  for (let seed = 1; seed <= 60; seed++) {
    const shape = { operations: 60, processes: 6, keys: 2, info: 5, fail: 5, corrupted: 6 };
    const operations = toOperations(randomHistory(kind, shape, createDraw(seed)));
    for (const { read, versions, since } of measureStaleness(operations)) {
      expect({ seed, versions }).toEqual({ seed, versions: countBehind(read, since, operations) });
      if (versions > 0) stale++;
    }
  }
  expect(stale).toBeGreaterThan(20);
});
