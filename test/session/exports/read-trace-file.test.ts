import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { readHistory, writeJsonLines } from "../../../src/history/index.ts";
import { isTraceTruncated, readTraceFile } from "../../../src/session/exports/index.ts";
import { exportText, createExportInput } from "./export-input.ts";
import { savedRun } from "./saved-runs.ts";
import { scaledRuns } from "../../thorough.ts";

const facts = createExportInput(
  undefined,
  "lightcone: 2\ntitle: Short\ncluster: { program: raft }\nrun: { until: 200ms }\n",
);
const CARRIERS = ["perfetto", "shiviz", "otlp", "jepsen"] as const;

function problemOf(text: string, file = "a.json"): string {
  const read = readTraceFile(text, file);
  if (read === undefined || read.ok) throw new Error("no problem");
  return read.error[0]!.problem;
}

describe("a trace exported by Lightcone", () => {
  it.each(CARRIERS)("embeds a saved run that round-trips arbitrary text: %s", async (format) => {
    await fc.assert(
      fc.property(savedRun, (saved) => {
        const text = exportText(format, { ...facts, saved });
        expect(readTraceFile(text, "trace")).toEqual({ ok: true, value: saved });
      }),
      { numRuns: scaledRuns(40) },
    );
  });

  it.each(["perfetto", "otlp"] as const)(
    "can be reopened after another tool has reformatted it: %s",
    (format) => {
      const json: unknown = JSON.parse(exportText(format, facts));
      for (const text of [JSON.stringify(json), JSON.stringify(json, undefined, 4)])
        expect(readTraceFile(text, "trace")).toMatchObject({ ok: true, value: { seed: facts.seed } });
    },
  );

  it.each(CARRIERS)(
    "is not mistaken for another tool's trace if it ends before the saved run: %s",
    (format) => {
      const text = exportText(format, facts);
      const problems = Array.from({ length: text.indexOf("lightcone.run") + 60 }, (_, end) =>
        text.slice(0, end),
      )
        .filter((start) => readTraceFile(start, "trace") !== undefined)
        .map((start) => problemOf(start).split(":")[0]);
      expect(new Set(problems)).toEqual(new Set(["the file is truncated"]));
    },
  );

  it.each(CARRIERS)("is truncated if it ends inside a line: %s", (format) => {
    const text = exportText(format, facts);
    expect(isTraceTruncated(text)).toBe(false);
    for (let length = text.indexOf("lightcone.run"); length < text.length; length += 97)
      if (!text.slice(length - 1, length + 1).includes("\n"))
        expect(isTraceTruncated(text.slice(0, length)), `${length}`).toBe(true);
  });

  it.each(["perfetto", "otlp"] as const)(
    "is truncated without its last line, but not when reformatted: %s",
    (format) => {
      const text = exportText(format, facts);
      expect(isTraceTruncated(text.slice(0, -"]}\n".length))).toBe(true);
      expect(isTraceTruncated(JSON.stringify(JSON.parse(text), undefined, 4))).toBe(false);
    },
  );

  it("is not considered truncated because of a brace after an escaped quote", () => {
    expect(isTraceTruncated(JSON.stringify({ title: 'a "{" b' }))).toBe(false);
  });

  it.each(CARRIERS)("never causes an exception when truncated or corrupted: %s", async (format) => {
    const text = exportText(format, facts).slice(0, 4_000);
    await fc.assert(
      fc.property(fc.nat(text.length), fc.string({ maxLength: 3 }), (at, instead) => {
        expect(() => readTraceFile(text.slice(0, at), "a")).not.toThrow();
        expect(() => readTraceFile(text.slice(0, at) + instead + text.slice(at + 1), "a")).not.toThrow();
      }),
    );
  });

  it("is reported as damaged if its embedded run is invalid", () => {
    const text = exportText("shiviz", facts).replace('"lightcone":"run",', '"lightcone":"run",,');
    expect(problemOf(text)).toMatch(/^the embedded scenario is damaged: /);
    const newer = exportText("perfetto", facts).replace('\\"version\\":1', '\\"version\\":9');
    expect(problemOf(newer)).toContain("version 9");
  });

  it.each(["jepsen", "shiviz", "perfetto"] as const)(
    "is reported as truncated if it ends inside the saved run: %s",
    (format) => {
      const text = exportText(format, facts);
      expect(problemOf(text.slice(0, text.indexOf("lightcone.run") + 60))).toMatch(/^the file is truncated/);
    },
  );

  it("is reported as truncated, not as an empty history, if it ends inside its header", () => {
    const [title, saved] = exportText("jepsen", facts).split("\n");
    expect(readHistory(`${title}\n${saved}\n`, "a.jepsen")).toEqual({ ok: true, value: [] });
    expect(readHistory(`${title}\n${saved!.slice(0, 100)}`, "a.jepsen")).toMatchObject({
      error: [{ line: 2, column: 101, problem: expect.stringMatching(/^the file is truncated/) }],
    });
  });

  it("cannot be reopened from CSV, and the error explains why", () => {
    expect(problemOf(exportText("csv", facts))).toContain("a CSV export does not include the data");
  });
});

describe("a trace from another tool", () => {
  it.each([
    ["a trace for Perfetto", '{"displayTimeUnit":"ns","traceEvents":[{"ph":"X","ts":1}]}'],
    ["a trace for Perfetto", '[{"name":"a","ph":"B","pid":1,"tid":1,"ts":0},'],
    ["OpenTelemetry traces", '{\n  "resourceSpans": []\n}'],
    ["a ShiViz log", '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)\n\nn1 {"n1":1}\nstart\n'],
    ["a Jepsen history", "; from a test\n{:process 0, :type :invoke, :f :read, :value nil}\n"],
    ["a Jepsen history", "[{:index 0, :type :invoke}]"],
    ["a Jepsen history", "#jepsen.history.Op{:process 0}"],
    ["a history in JSON lines", writeJsonLines(valuesOf(createExportInput().cluster.history))],
  ])("is identified as %s", (what, text) => {
    expect(problemOf(text)).toContain(`this is ${what}`);
    expect(problemOf(text)).toContain("Lightcone did not write");
  });

  // A search that is not linear in the text length would time out here.
  it.each(["", "; a comment\n", "[", "{", "(?<", "[{"])(
    "is not accepted when followed by a long filler: %j",
    (start) => {
      for (const filler of [" ", "\n", ";\n", '"type":', "{ ", "#"])
        expect(readTraceFile(start + filler.repeat(100_000), "a")?.ok).not.toBe(true);
    },
  );

  it("suggests `lightcone check` if it is a history", () => {
    const history = "{:process 0, :type :invoke, :f :read, :value nil}\n";
    expect(problemOf(history, "my run.edn")).toContain("lightcone check 'my run.edn' --model");
  });

  it("is distinguished from scenarios and other files, which the reader ignores", () => {
    const json = JSON.stringify({ lightcone: 2, title: "T", workload: { type: "x", process: 1 } });
    for (const text of [facts.scenario.text, json, "", "# lesson", "\u0000"])
      expect(readTraceFile(text, "a")).toBeUndefined();
  });
});
