import { readFileSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { markPartial, checkPartialOverwrite } from "../../src/cli/output/atomic-file.ts";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, write, path } = createCliSandbox();

function save(content: string, modifiedS: number): string {
  const file = join(path(), write("table.csv", content));
  utimesSync(file, modifiedS, modifiedS);
  return file;
}

it.each([
  ["size", "a complete table", 1000],
  ["modification time", "full", 2000],
])("ignores a stale .incomplete marker if the file's %s has changed", (_, content, modifiedS) => {
  const file = save("part", 1000);
  markPartial(file);
  expect(checkPartialOverwrite(file)).toBeUndefined();
  save(content, modifiedS);
  expect(checkPartialOverwrite(file)).toContain("table.csv is unchanged");
});

it("keeps a complete trace if a budget ends a later run", async () => {
  const args = ["run", write("small.yaml", small), "--trace", "trace.ndjson"];
  await run(...args);
  const before = readFileSync(join(path(), "trace.ndjson"), "utf8");
  const { err } = await run(...args, "--set", "run.limits.events=10");
  expect(err).toContain("trace.ndjson is unchanged");
  expect(readFileSync(join(path(), "trace.ndjson"), "utf8")).toBe(before);
});
