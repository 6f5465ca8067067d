import * as fc from "fast-check";
import { expect, test } from "vitest";
import { flightsAt, progressOf } from "../../../../src/session/analysis/trace/in-flight.ts";
import { EventKind } from "../../../../src/runtime/index.ts";
import { NO_CAUSE } from "../../../../src/kernel/index.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../run-info.ts";
import { chunkOf, type TestRecord } from "../records.ts";
import { scaledRuns } from "../../../thorough.ts";

function dataOf(records: readonly TestRecord[]): RunData {
  const data = new RunData(infoOf(["n0", "n1", "n2"]));
  data.append({ columns: chunkOf(records), notes: [], history: [], violations: [] });
  return data;
}

const inFlight = (data: RunData, event: number): number[] =>
  flightsAt(data, event, Infinity).newest.map(({ record }) => record);

// n0 sends to n1 and n2 at time 10. n1 receives its message at 30 and responds. The message to n2 is lost.
const data = dataOf([
  { timeUs: 10, node: 0, kind: EventKind.timer },
  { timeUs: 30, node: 1, peer: 0, cause: 0 },
  { timeUs: 35, node: 2, peer: 0, cause: 0, kind: EventKind.dropLoss },
  { timeUs: 50, node: 0, peer: 1, cause: 1 },
]);

test("treats a message as in flight from its send until its delivery or drop", () => {
  expect([-1, 0, 1, 3].map((event) => inFlight(data, event))).toEqual([[], [1, 2], [2, 3], []]);
});

test("computes a message's progress from the elapsed time", () => {
  const toFirst = flightsAt(data, 0, 9).newest[0]!;
  expect(toFirst).toMatchObject({ from: 0, to: 1, sentUs: 10, endUs: 30 });
  expect(progressOf(toFirst, 20)).toBe(0.5);
  expect(progressOf(toFirst, 90)).toBe(1);
});

test("finds every in-flight message in a long run with flights of all lengths", async () => {
  const records = 9_000;
  await fc.assert(
    fc.property(
      fc.iterator(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: Infinity }),
      (shares) => {
        const next = (): number => shares.next().value ?? 0;
        const long = dataOf(
          Array.from({ length: records }, (_, index) => ({
            timeUs: index,
            node: 0,
            // Most flights are short, and a few span half of the run.
            cause: index === 0 ? NO_CAUSE : Math.floor(index * (1 - next() ** 8)),
            kind: index % 3 === 0 ? EventKind.timer : EventKind.deliver,
          })),
        );
        const { kind } = long.columns;
        for (const event of [0, 1_023, 1_024, 4_095, 5_000, 8_191, records - 1]) {
          const expected = Array.from({ length: records }, (_, record) => record).filter(
            (record) =>
              record > event && kind[record] === EventKind.deliver && long.columns.causeOf(record) <= event,
          );
          expect(inFlight(long, event).toSorted((a, b) => a - b)).toEqual(expected);
        }
      },
    ),
    { numRuns: scaledRuns(5) },
  );
});

test("returns the newest of many in-flight messages and counts them all", () => {
  const sent = Array.from({ length: 20_000 }, (_, index) => ({
    timeUs: index,
    node: 0,
    kind: EventKind.timer,
  }));
  // The first message sent arrives last.
  const arrived = sent.map((_, index) => ({ timeUs: 20_000 + index, node: 1, cause: 19_999 - index }));
  const { all, newest } = flightsAt(dataOf([...sent, ...arrived]), 19_999, 2);
  expect(all).toBe(20_000);
  expect(newest.map(({ sentUs }) => sentUs)).toEqual([19_998, 19_999]);
});
