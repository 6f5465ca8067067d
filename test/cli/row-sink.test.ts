import { afterEach, expect, it, vi } from "vitest";
import { RowSink } from "../../src/cli/results/write-table.ts";
import type { ResultRecord, SweepRow } from "../../src/experiments/index.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

const row = { index: 0, set: [["a", "1"]], seed: "1", verdict: "valid", metrics: {} } as unknown as SweepRow;
const problem = { file: "--set a=2", line: 0, column: 0, problem: "not with b" };

it("JSON on stdout remains a single object when an input error stops the sweep after its first rows", () => {
  let out = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => (out += String(text)) !== "");
  const sink = new RowSink(
    { parameters: ["a"], quantities: [undefined], withCoverage: [], results: [] },
    { engine: "test" } as ResultRecord,
    true,
    undefined,
  );
  sink.write([row, row]);
  expect(sink.fail([problem])).toBe(true);
  expect(JSON.parse(out)).toMatchObject({ rows: [{ parameters: { a: "1" } }, {}], errors: [problem] });
});
