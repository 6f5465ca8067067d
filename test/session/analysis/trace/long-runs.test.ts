import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { NO_CAUSE } from "../../../../src/kernel/index.ts";
import { ClientHistory } from "../../../../src/session/analysis/trace/client-history.ts";
import { Columns } from "../../../../src/session/analysis/trace/columns.ts";
import { LaneIndex } from "../../../../src/session/analysis/trace/lane-index.ts";
import { Samples } from "../../../../src/session/analysis/trace/samples.ts";
import { chunkOf, columnsOf } from "../records.ts";

test("keeps times beyond 32 bits, and waits that begin late", () => {
  const columns = new Columns();
  columns.append(chunkOf([{ timeUs: 7, node: 0 }]));
  columns.append({ ...chunkOf([{ timeUs: 5e9, node: 0 }], 1), waitUs: Float64Array.of(3) });
  columns.append(chunkOf([{ timeUs: 6e9, node: 0 }], 2));
  const copy = new Columns();
  copy.copyPrefix(columns, 3);
  expect([[...copy.timeUs.subarray(0, 3)], [0, 1, 2].map((record) => copy.waitUs(record))]).toEqual([
    [7, 5e9, 6e9],
    [0, 3, 0],
  ]);
});

test("keeps causes at any distance", () => {
  const causes = new Map(
    [0, 1, 65_534, 65_535, 65_536, 69_000].map((distance, at) => [69_000 + at, 69_000 + at - distance]),
  );
  const chunk = chunkOf(
    Array.from({ length: 70_000 }, (_, at) => ({ timeUs: at, node: 0, cause: causes.get(at) ?? NO_CAUSE })),
  );
  const columns = new Columns();
  columns.append(chunk);
  expect([...causes.keys(), 69_999].map((record) => columns.causeOf(record))).toEqual([
    ...causes.values(),
    NO_CAUSE,
  ]);
  const copy = new Columns();
  copy.copyPrefix(columns, 69_010);
  expect([...causes.keys()].map((record) => copy.causeOf(record))).toEqual([...causes.values()]);
});

test("finds a node's records across blocks in which it has none", () => {
  const rare = [5, 65_535, 65_536, 200_000];
  const run = Array.from({ length: 200_010 }, (_, at) => ({ timeUs: at, node: Number(rare.includes(at)) }));
  const lanes = new LaneIndex(columnsOf(run), 2);
  lanes.extend();
  expect([-1, ...rare].map((at) => lanes.next(1, at))).toEqual([...rare, -1]);
  expect([...rare, 200_010].map((at) => lanes.previous(1, at))).toEqual([-1, ...rare]);
  expect([lanes.next(0, 200_009), lanes.previous(0, Infinity), lanes.next(2, 0)]).toEqual([-1, 200_009, -1]);
});

test("keeps every sample's exact value", () => {
  const rows = Array.from({ length: 300 }, (_, row) => [4, row, row * 1e5, row * 1e9, row / 3, 9 - row]);
  const samples = new Samples();
  for (const part of [rows.slice(0, 100), rows.slice(100)])
    samples.append({ timesUs: new Float64Array(part.length), values: new Float64Array(part.flat()) });
  expect(rows.map((values, row) => values.map((_, column) => samples.at(row, column)))).toEqual(rows);
  expect([samples.at(-1, 0), samples.at(300, 0)]).toEqual([0, 0]);
});

test("keeps every entry of a long history", () => {
  const entries = Array.from(
    { length: 19_000 },
    (_, at) =>
      ({
        type: "ok",
        process: at % 7,
        f: "read",
        value: at % 2 ? null : at,
        timeUs: at * 9,
        event: at,
        node: 1,
      }) as const,
  );
  const history = new ClientHistory();
  for (const entry of entries) history.push(entry);
  expect(isDeepStrictEqual(history.slice(0, 20_000), entries)).toBe(true);
  expect([history.at(-1), history.at(19_000)]).toEqual([undefined, undefined]);
});
