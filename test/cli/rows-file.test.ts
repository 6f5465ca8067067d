import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { takeRows } from "../../src/cli/results/write-table.ts";
import { RowsReader, RowsWriter, type RowsHeader } from "../../src/cli/results/rows-file.ts";
import type { SweepRow } from "../../src/experiments/index.ts";
import { createCliSandbox } from "./command.ts";

const { path } = createCliSandbox();
const head = { shard: { number: 1, of: 1 } } as RowsHeader;
const row: SweepRow = {
  index: 0,
  set: [],
  seed: "1",
  fingerprint: "",
  events: 0,
  metrics: {},
  verdicts: {},
  claims: {},
  verdict: "valid",
};
const SHARED = "another sweep is writing to this file";

it("rejects a file that another sweep is writing", () => {
  const file = join(path(), "begun.resume");
  const first = new RowsWriter(file, head);
  first.write([row]);
  expect(() => new RowsWriter(file, head)).toThrow(SHARED);
  first.write([row]);
  first.close(true);
  expect(new RowsWriter(file, head).rows).toBe(0);
});

it("fails when another sweep resumes its file", () => {
  const file = join(path(), "resumed.resume");
  const first = new RowsWriter(file, head);
  first.write(rows(0, 1));
  const second = new RowsWriter(file, head, open(file));
  second.write(rows(2));
  expect(() => first.write(rows(2))).toThrow(SHARED);
  expect(takeRows(open(file), Infinity)).toEqual(rows(0, 1, 2));
});

it("does not resume a file that has grown since it was read", () => {
  const file = join(path(), "grown.resume");
  const first = new RowsWriter(file, head);
  first.write(rows(0));
  const reader = open(file);
  takeRows(reader, Infinity);
  first.write(rows(1));
  expect(() => new RowsWriter(file, head, reader)).toThrow(SHARED);
  first.write(rows(2));
  expect(takeRows(open(file), Infinity)).toEqual(rows(0, 1, 2));
});

it("keeps the rows that a resumed sweep has not read yet", () => {
  const file = join(path(), "unread.resume");
  new RowsWriter(file, head).write(rows(0, 1, 2));
  const reader = open(file);
  reader.next();
  new RowsWriter(file, head, reader).close(true);
  expect(takeRows(open(file), Infinity)).toEqual(rows(0, 1, 2));
});

it("does not finish a file that another sweep has replaced", () => {
  const file = join(path(), "replaced.resume");
  const first = new RowsWriter(file, head);
  first.write(rows(0, 1));
  rmSync(file);
  new RowsWriter(file, head).write(rows(0));
  expect(() => first.close(true)).toThrow(SHARED);
});

function rows(...indexes: number[]): SweepRow[] {
  return indexes.map((index) => ({ ...row, index }));
}

function open(file: string): RowsReader {
  const reader = RowsReader.open(file);
  if (!reader.ok) throw new Error(reader.error.problem);
  return reader.value;
}
