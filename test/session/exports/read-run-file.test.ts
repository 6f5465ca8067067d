import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { isRunFile, readRunFile } from "../../../src/session/exports/index.ts";
import type { SavedRun } from "../../../src/session/index.ts";
import { exportText, createExportInput } from "./export-input.ts";
import { savedRun } from "./saved-runs.ts";

const facts = createExportInput();
const write = (saved: SavedRun): string => exportText("run", { ...facts, saved });

/** Returns the errors in a run file, each with its source location. */
function problemsOf(text: string): string[] {
  const read = readRunFile(text, "a.run.json");
  if (read.ok) throw new Error("it was read");
  return read.error.map(({ line, column, problem }) => `${line}:${column} ${problem}`);
}

/** Returns the sample run as JSON after applying `change`. */
function spoilt(change: (json: Record<string, unknown>) => void): string {
  const json = JSON.parse(write(sample)) as Record<string, unknown>;
  change(json);
  return JSON.stringify(json, undefined, 2);
}

const sample: SavedRun = {
  lightcone: "run",
  version: 1,
  engine: facts.engine,
  file: "small.yaml",
  text: facts.scenario.text,
  seed: "7",
  set: [["loss", "0.1"]],
  branches: [
    { name: "without the crash", parent: 0, changes: [{ do: "fault-mute", fault: 0, muted: true }] },
  ],
  shown: 1,
};

describe("a run file", () => {
  it("has its first 20 errors listed, and the rest counted", () => {
    const problems = problemsOf(spoilt((json) => (json["set"] = Array.from({ length: 30 }, () => 1))));
    expect(problems.slice(19)).toEqual([expect.stringContaining("error 20 of 30")]);
  });

  it("round-trips arbitrary text", async () => {
    await fc.assert(
      fc.property(savedRun, (saved) => {
        const text = write(saved);
        expect(isRunFile(text)).toBe(true);
        expect(readRunFile(text, "a.run.json")).toEqual({ ok: true, value: saved });
      }),
    );
  });

  it("contains only the main run if there are no branches", () => {
    expect(readRunFile(exportText("run", facts), "a")).toMatchObject({
      ok: true,
      value: { text: facts.scenario.text, seed: "7", branches: [], shown: 0, fingerprint: facts.fingerprint },
    });
  });

  it("can contain extra data from the web app", () => {
    expect(
      readRunFile(
        spoilt((json) => (json["page"] = { position: 1 })),
        "a",
      ),
    ).toEqual({ ok: true, value: sample });
  });

  it("from a newer version is rejected with both version numbers", () => {
    expect(problemsOf(spoilt((json) => (json["version"] = 7)))).toEqual([
      "3:14 this run was saved by a newer Lightcone: its file has version 7, but this Lightcone reads up to version 1",
    ]);
  });

  it.each<[string, (json: Record<string, unknown>) => void, RegExp]>([
    ["no version", (json) => delete json["version"], /^1:1 the file version must be an integer/],
    ["no text", (json) => delete json["text"], /^1:1 text: /],
    ["a seed that is none", (json) => (json["seed"] = ""), /^7:11 seed: /],
    ["a seed of two lines", (json) => (json["seed"] = "7\n8"), /^7:11 seed: the seed must be a single line/],
    [
      "a branch's seed that is too long",
      (json) =>
        (json["branches"] = [{ name: "a", parent: 0, changes: [{ do: "seed", seed: "7".repeat(201) }] }]),
      /branches\.0\.changes\.0\.seed: the seed must have at most 200 characters/,
    ],
    ["an unknown key", (json) => (json["sed"] = "7"), /sed/],
    [
      "a branch that comes from itself",
      (json) => (json["branches"] = [{ name: "a", parent: 1, changes: [] }]),
      /branches\.0\.parent: the parent branch 1 must be listed before this branch/,
    ],
    [
      "a branch that is not there",
      (json) => (json["shown"] = 2),
      /shown: "shown" is 2, but must be at most 1, the number of branches other than main/,
    ],
    [
      "an unknown change",
      (json) => (json["branches"] = [{ name: "a", parent: 0, changes: [{ do: "explode" }] }]),
      /^\d+:\d+ branches\.0\.changes\.0\.do: /,
    ],
    ["another thing", (json) => (json["lightcone"] = 1), /not a run that Lightcone saved/],
  ])("with %s is rejected with the location and the reason", (_what, change, description) => {
    expect(problemsOf(spoilt(change))[0]).toMatch(description);
  });

  it("never causes an exception when truncated or corrupted", async () => {
    const text = write(sample);
    await fc.assert(
      fc.property(fc.nat(text.trimEnd().length - 1), fc.string({ maxLength: 3 }), (at, instead) => {
        expect(readRunFile(text.slice(0, at), "a").ok).toBe(false);
        const read = readRunFile(text.slice(0, at) + instead + text.slice(at + 1), "a");
        if (!read.ok) expect(read.error[0]).toMatchObject({ file: "a", line: expect.any(Number) as number });
      }),
    );
  });

  it("is distinguished from a JSON scenario", () => {
    expect(isRunFile('{ "lightcone": 2, "title": "run" }')).toBe(false);
    expect(isRunFile(facts.scenario.text)).toBe(false);
    expect(isRunFile('{"lightcone":"run","broken')).toBe(true);
    expect(isRunFile('{ "lightcone": 2, "params": { "lightcone": "run" } }')).toBe(false);
  });

  it("is recognized if a JSON tool has reordered its keys", () => {
    const { branches, engine, ...rest } = sample;
    const sorted = JSON.stringify({ branches, engine, ...rest }, undefined, 2);
    expect(isRunFile(sorted)).toBe(true);
    expect(isRunFile(`\ufeff${sorted}`)).toBe(true);
    expect(isRunFile(sorted.slice(0, -5))).toBe(true);
    expect(readRunFile(sorted, "a")).toEqual({ ok: true, value: sample });
  });
});
