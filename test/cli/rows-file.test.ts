import { join } from "node:path";
import { expect, it } from "vitest";
import { RowsReader, RowsWriter } from "../../src/cli/rows-file.ts";
import type { RowsHead } from "../../src/cli/rows-head.ts";
import type { SweepRow } from "../../src/experiments/index.ts";
import { workplace } from "./command.ts";

const { path } = workplace();
const head = { shard: { number: 1, of: 1 } } as RowsHead;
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
const SHARED = "another sweep writes to this file at the same time";

it("refuses a file that another sweep has begun", () => {
  const file = join(path(), "begun.resume");
  const first = new RowsWriter(file, head);
  first.write([row]);
  expect(() => new RowsWriter(file, head)).toThrow(SHARED);
  first.write([row]);
  first.close(true);
  expect(new RowsWriter(file, head).rows).toBe(0);
});

it("ends when another sweep goes on with its file", () => {
  const file = join(path(), "resumed.resume");
  const first = new RowsWriter(file, head);
  first.write([row, row]);
  const reader = RowsReader.open(file);
  if (!reader.ok) throw new Error(reader.error.problem);
  reader.value.next();
  const second = new RowsWriter(file, head, reader.value);
  expect(() => first.write([row])).toThrow(SHARED);
  second.write([row]);
  expect(second.rows).toBe(2);
});
