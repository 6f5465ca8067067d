import { describe, expect, it } from "vitest";
import { describeConvergence, describeElements } from "../../../src/checkers/index.ts";
import { toOperations, type Operation, type Value } from "../../../src/history/index.ts";
import { entriesOf } from "../entries.ts";
import { createDraw } from "../random-history.ts";
import { drawSets } from "./small-sets.ts";
import { scaledRuns } from "../../thorough.ts";

const describeText = (text: string): ReturnType<typeof describeElements> =>
  describeElements(operationsOf(text));

/** Parses a history whose entries are one second apart. */
function operationsOf(text: string): Operation[] {
  return toOperations(entriesOf(text).map((entry, index) => ({ ...entry, timeUs: index * 1_000_000 })));
}

describe("elements of a set", () => {
  it("are classified as stable, stale, lost, never read or unexpected, with positions and times", () => {
    const report = describeText(`0 invoke add 1\n0 ok add 1\n0 invoke add 2\n0 ok add 2
      1 invoke read\n1 ok read [2]\n1 invoke read\n1 ok read [1,9]
      0 invoke add 3\n0 ok add 3\n0 invoke add 4\n0 info add 4`);
    expect(report).toMatchObject({
      attempted: 4,
      acknowledged: 3,
      stable: 1,
      stale: 1,
      lost: 1,
      neverRead: 2,
    });
    expect(report).toMatchObject({ unexpected: 1, reappeared: 0, duplicated: 0 });
    expect(report.elements).toEqual([
      {
        element: 1,
        outcome: "stable",
        add: 0,
        firstRead: 3,
        lastRead: 3,
        lastMissing: 2,
        isStale: true,
        latencyUs: 3e6,
      },
      {
        element: 2,
        outcome: "lost",
        add: 1,
        firstRead: 2,
        lastRead: 2,
        lastMissing: 3,
        isStale: false,
        latencyUs: 1e6,
      },
      { element: 3, outcome: "never-read", add: 4, lastMissing: 3, isStale: false },
      { element: 4, outcome: "never-read", add: 5, lastMissing: 3, isStale: false },
      { element: 9, outcome: "unexpected", firstRead: 3, lastRead: 3, lastMissing: 2, isStale: false },
    ]);
    expect(report.lostLatenciesUs).toEqual([1e6, 1e6, 1e6, 1e6, 1e6]);
  });

  it("may reappear or be duplicated", () => {
    const { elements, reappeared, duplicated } =
      describeText(`0 invoke add 1\n0 ok add 1\n1 invoke read\n1 ok read [1]
      1 invoke read\n1 ok read []\n1 invoke read\n1 ok read [1,1]`);
    expect({ reappeared, duplicated }).toEqual({ reappeared: 1, duplicated: 1 });
    expect(elements).toMatchObject([{ outcome: "stable", isStale: true, reappeared: 3, duplicated: 3 }]);
  });

  it("have the same outcomes as a naive scan of every read", () => {
    for (let seed = 0; seed < scaledRuns(200); seed++) {
      const shape = { operations: 14, processes: 3, keys: 2, values: seed % 2 === 0 ? 0 : 5, missing: 30 };
      const operations = toOperations(drawSets(shape, createDraw(seed)));
      const { stable, lost, neverRead, unexpected } = describeElements(operations);
      expect({ seed, stable, lost, neverRead, unexpected }).toEqual({ seed, ...countPlainly(operations) });
    }
  });
});

function countPlainly(operations: readonly Operation[]): object {
  const counts = { stable: 0, lost: 0, neverRead: 0, unexpected: 0 };
  for (const key of ["x", "y"]) {
    const own = operations.filter((one) => one.key === key && one.type !== "fail");
    const reads = own.filter(({ f }) => f === "read");
    const elements = own.flatMap(({ f, input, output }) => (f === "add" ? [input] : (output as Value[])));
    for (const element of new Set(elements)) {
      const adds = own.filter(({ f, input }) => f === "add" && input === element);
      const has = (read: Operation): boolean => (read.output as Value[]).includes(element);
      const certain = [...adds.filter(({ type }) => type === "ok"), ...reads.filter(has)];
      const known = Math.min(...certain.map(({ completeEntry }) => completeEntry));
      const after = reads.filter(({ invokeEntry }) => invokeEntry > known);
      if (adds.length === 0) counts.unexpected++;
      else if (reads.some(has) && has(reads.at(-1)!)) counts.stable++;
      else if (after.length > 0 && !has(after.at(-1)!)) counts.lost++;
      else counts.neverRead++;
    }
  }
  return counts;
}

describe("convergence", () => {
  it("compares the last reads of all processes after the last write", () => {
    const text = `0 invoke write 1\n0 ok write 1\n0 invoke read\n0 ok read 1\n1 invoke read\n1 ok read 2\n1 invoke read\n1 ok read `;
    expect(describeConvergence(operationsOf(`${text}1`))).toEqual([
      { agrees: true, results: [{ value: 1, reads: [1, 3] }] },
    ]);
    expect(describeConvergence(operationsOf(`${text}2`))).toMatchObject([{ agrees: false }]);
    expect(describeConvergence(operationsOf("0 invoke read\n0 ok read 1"))).toMatchObject([
      { results: [{}] },
    ]);
  });

  it("ignores the order of a set's elements", () => {
    const text = `0 invoke add 1\n0 ok add 1\n0 invoke read\n0 ok read [1,2]\n1 invoke read\n1 ok read [2,1]`;
    expect(describeConvergence(operationsOf(text))).toMatchObject([{ agrees: true }]);
  });
});
