import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { RowsReader, RowsWriter } from "../../src/cli/results/rows-file.ts";
import { ShardFiles } from "../../src/cli/results/shard-files.ts";
import { takeRows } from "../../src/cli/results/write-table.ts";
import { AtomicFile } from "../../src/cli/output/atomic-file.ts";
import { small } from "./scenarios.ts";
import { createCliSandbox, type CommandResult } from "./command.ts";

const { run, runAfter, write, files, path } = createCliSandbox();
const read = (name: string): string => readFileSync(join(path(), name), "utf8");

const question = ["--vary", "loss=0,0.1,0.2", "--seeds", "7", "--baseline", "loss=0"];
const parts = ["part-1.json", "part-2.json", "part-3.json"];
let whole: CommandResult;

beforeAll(async () => {
  write("small.yaml", small);
  for (const [index, part] of parts.entries()) {
    const args = ["small.yaml", ...question, "--shard", `${index + 1}/3`, "--out", part];
    expect((await run("sweep", ...args)).code).toBe(0);
  }
  whole = await run("sweep", "small.yaml", ...question, "--out", "whole.csv", "--json");
});

/** Removes the wall time from a summary, because `merge` does not report it. */
const withoutTime = (text: string): string => text.replace(/,"wallMs":\d+/, "");

/** Ways to corrupt a file with a header and at least 7 rows, each with the number of the first bad line. */
const DAMAGES: [name: string, edit: (lines: string[]) => string[], line: number][] = [
  ["a missing row", (lines) => lines.toSpliced(3, 1), 4],
  ["a duplicate row", (lines) => lines.with(3, lines[2]!), 4],
  ["reordered rows", (lines) => lines.with(2, lines[3]!).with(3, lines[2]!), 3],
  ["a row with another seed", (lines) => lines.with(3, lines[3]!.replace('"seed":"', '"seed":"9')), 4],
  ["a row with another value", (lines) => lines.with(3, lines[3]!.replace('"0"]', '"0.5"]')), 4],
  ["a truncated row", (lines) => lines.with(3, lines[3]!.slice(0, 30)), 4],
  ["a line that is not a row", (lines) => lines.with(3, ",null"), 4],
];

describe("the shards of a sweep", () => {
  it.each(DAMAGES)("are rejected if one has %s", async (_, edit, line) => {
    write("damaged.json", edit(read("part-1.json").split("\n")).join("\n"));
    const { code, out, err } = await run("merge", "damaged.json", ...parts.slice(1), "--rows");
    expect([code, out]).toEqual([3, ""]);
    expect(err).toContain(`damaged.json:${line}:1: the file is damaged`);
  });

  it("merge into the same table and summary as an unsharded sweep", async () => {
    const merged = await run("merge", ...parts.toReversed(), "--out", "merged.csv", "--json");
    expect(merged).toEqual({ ...whole, out: withoutTime(whole.out) });
    expect(read("merged.csv")).toBe(read("whole.csv"));
    expect((await run("merge", ...parts, "--rows")).out).toBe(read("whole.csv"));
  });

  it("may be given twice if they are identical, and the first differing run is reported otherwise", async () => {
    write("again.json", read("part-2.json"));
    expect((await run("merge", ...parts, "again.json")).code).toBe(0);
    const lines = read("part-2.json").split("\n");
    write("other.json", lines.with(3, lines[3]!.replace(/"events":\d+/, '"events":7')).join("\n"));
    const { code, err } = await run("merge", ...parts, "other.json");
    expect(code).toBe(3);
    expect(err).toContain(
      "other.json: this shard and part-2.json have different results for the run with loss=0.1 seed=1",
    );
  });

  it("are reported if missing, truncated, from another sweep or not a shard file", async () => {
    const problem = async (...names: string[]): Promise<string> => {
      const { code, err } = await run("merge", ...names, "--out", "never.csv");
      expect(code).toBe(3);
      expect(files()).not.toContain("never.csv");
      return err;
    };
    expect(await problem("part-2.json")).toContain("no --shard 1/3, 3/3");
    write("cut.json", read("part-3.json").slice(0, -500));
    expect(await problem("part-1.json", "part-2.json", "cut.json")).toMatch(
      /cut\.json: this shard is incomplete: it has [1-6] of 7 runs/,
    );
    write("open.json", read("part-3.json").slice(0, -"]}\n".length));
    expect(await problem("part-1.json", "part-2.json", "open.json")).toContain(
      'it has its 7 runs, but the closing line "]}" is missing',
    );
    write("foreign.json", read("part-3.json").replace('["0","0.1","0.2"]', '["0","0.1"]'));
    expect(await problem("part-1.json", "part-2.json", "foreign.json")).toContain(
      "foreign.json: this shard is not from the same sweep as part-1.json: --vary loss=0,0.1 instead of loss=0,0.1,0.2",
    );
    write("old.json", read("part-1.json").replace(/lightcone\/[\d.]+/, "lightcone/0.1.0"));
    expect(await problem("old.json")).toContain(
      "old.json: this shard was written by lightcone/0.1.0 and must be merged with that version; lightcone/",
    );
    expect(await problem("small.yaml")).toContain("this file is not a shard of a sweep");
    for (const length of [0, 5, 100])
      expect(await problem(write("head.json", read("part-1.json").slice(0, length)))).toContain(
        "head.json: the file ends before its header line is complete, so it may be truncated",
      );
    expect(await problem("nothing.json")).toContain("nothing.json: there is no such file");
  });
});

describe("a sweep with --resume", () => {
  /** Writes the checkpoint of an interrupted sweep, truncated to a fraction of its full size. */
  function leave(name: string, share: number): void {
    const shards = ShardFiles.open(parts.map((part) => join(path(), part)));
    if (!shards.ok) throw new Error("the parts are as they were");
    const rows = new RowsWriter(join(path(), name), {
      ...shards.value.header,
      shard: { number: 1, of: 1 },
    });
    rows.write(takeRows(shards.value.rows(), Infinity));
    rows.close(true);
    const text = read(name);
    write(name, text.slice(0, Math.ceil(text.length * share)));
  }

  it.each([0, 0.001, 0.7, 1])(
    "continues after the last complete row and gives the same result as an uninterrupted sweep: %d",
    async (share) => {
      leave("cut.csv.resume", share);
      const resumed = await run("sweep", "small.yaml", ...question, "--out", "cut.csv", "--resume", "--json");
      expect(withoutTime(resumed.out)).toBe(withoutTime(whole.out));
      expect(read("cut.csv")).toBe(read("whole.csv"));
      expect(files()).not.toContain("cut.csv.resume");
    },
  );

  it.each<(typeof DAMAGES)[number]>([
    ...DAMAGES,
    ["an extra row", (lines) => lines.toSpliced(22, 0, lines[21]!.replace(":20,", ":21,")), 23],
  ])("rejects a file with %s, and leaves it unchanged", async (_, edit, line) => {
    leave("whole.resume", 1);
    const text = edit(read("whole.resume").split("\n")).join("\n");
    write("bad.csv.resume", text);
    const { code, err } = await run("sweep", "small.yaml", ...question, "--out", "bad.csv", "--resume");
    expect([code, read("bad.csv.resume"), files().includes("bad.csv")]).toEqual([3, text, false]);
    expect(err).toContain(`bad.csv.resume:${line}:1: the file is damaged`);
  });

  it("rejects the rows of another shard", async () => {
    write("second.json.resume", read("part-1.json"));
    const flags = ["--shard", "2/3", "--out", "second.json", "--resume"];
    expect((await run("sweep", "small.yaml", ...question, ...flags)).err).toContain("shard 1 instead of 2");
  });

  it("does not touch the files of a running sweep when it is rejected", async () => {
    leave("busy.csv.resume", 0.5);
    const table = AtomicFile.open("--out", join(path(), "busy.csv"));
    if (!table.ok) throw new Error(table.error.problem);
    table.value.write("rows");
    expect((await run("sweep", "small.yaml", ...question, "--out", "busy.csv")).code).toBe(3);
    table.value.finish();
    expect(read("busy.csv")).toBe("rows");
    expect(files().filter((name) => name.startsWith("busy"))).toEqual(["busy.csv", "busy.csv.resume"]);
  });

  it.each([
    ["sweep", "short.csv.resume", () => ["small.yaml", ...question]],
    ["merge", "short.json", () => ["short.json", ...parts.slice(1)]],
  ])("%s writes no table if %s loses rows", (command, file, args) => {
    write("short.json", read(parts[0]!));
    // Truncate the file just before it is read for the table.
    const plant = `import fs from "node:fs";
      import { syncBuiltinESMExports } from "node:module";
      const { openSync, statSync, truncateSync } = fs;
      let reads = 0;
      fs.openSync = (name, flags, ...rest) => {
        if (name === "${file}" && flags === "r" && ++reads === ${command === "sweep" ? 1 : 3})
          truncateSync(name, statSync(name).size - 600);
        return openSync(name, flags, ...rest);
      };
      syncBuiltinESMExports();`;
    const { code, err } = runAfter(plant, command, ...args(), "--out", "short.csv");
    expect([code, files().includes("short.csv"), files().includes(file)]).toEqual([3, false, true]);
    expect(err).toContain("but now ends after this line");
  });

  it("preserves the rows already written when the disk fills up", () => {
    const plant = `import fs from "node:fs";
      import { syncBuiltinESMExports } from "node:module";
      const write = fs.writeFileSync;
      let writes = 0;
      fs.writeFileSync = (file, ...rest) => {
        if (typeof file === "number" && ++writes > 2) throw Object.assign(new Error(), { code: "ENOSPC" });
        write(file, ...rest);
      };
      syncBuiltinESMExports();`;
    const { code, err } = runAfter(
      plant,
      "sweep",
      "small.yaml",
      ...question,
      "--workers",
      "1",
      "--out",
      "full.csv",
    );
    expect(code).toBe(3);
    expect(err).toMatch(/^--out: the disk is full\n {2}found: full\.csv\.resume\n {2}expected: .*--resume/);
    expect(RowsReader.open(join(path(), "full.csv.resume"))).toMatchObject({ ok: true });
    expect(files()).not.toContain("full.csv");
  });

  it("rejects the rows of another sweep, and does not overwrite them without --resume", async () => {
    leave("left.csv.resume", 0.5);
    const other = ["sweep", "small.yaml", "--seeds", "7", "--out", "left.csv"];
    expect((await run(...other, "--resume")).err).toContain(
      "belongs to a different sweep: --vary loss=0,0.1,0.2 instead of none",
    );
    expect((await run(...other)).err).toContain("expected: --resume");
    expect(files()).toContain("left.csv.resume");
  });

  it("is not required if the earlier sweep ended at its --time-limit", async () => {
    leave("timely.csv.resume", 1);
    expect((await run("sweep", "small.yaml", "--seeds", "2", "--out", "timely.csv")).code).toBe(0);
    expect(read("timely.csv").trimEnd().split("\n")).toHaveLength(1 + 2);
    expect(files()).not.toContain("timely.csv.resume");
  });
});
