import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";

const { run, write, path } = createCliSandbox();

interface RunFile {
  engine: string;
  fingerprint?: string;
}

const readJson = (name: string): RunFile => JSON.parse(readFileSync(join(path(), name), "utf8")) as RunFile;

/** Writes a copy of the saved run with some fields changed. */
function spoil(change: Partial<RunFile>): string {
  return write("spoilt.run.json", JSON.stringify({ ...readJson("small.run.json"), ...change }));
}

const NONE = "0".repeat(16);
const ANOTHER = "differs from the saved run";

beforeAll(async () => {
  write("small.yaml", small);
  await run("export", "small.yaml", "--format", "run", "--out", "small.run.json");
});

describe("a saved run on the command line", () => {
  it("replays without warnings", async () => {
    const ran = await run("run", "small.run.json");
    expect([ran.code, ran.err]).toEqual([0, ""]);
    const verified = await run("check-determinism", "small.run.json");
    expect([verified.code, verified.err]).toEqual([0, ""]);
    expect(verified.out).toContain("✓ valid    matches the saved run");
  });

  it("warns once that an export is truncated", async () => {
    const { out } = await run("export", "small.yaml", "--format", "perfetto");
    write("whole.json", out);
    write("cut.json", out.slice(0, (out.length * 2) / 3));
    for (const command of ["run", "check-determinism"]) {
      expect((await run(command, "whole.json")).err).toBe("");
      expect((await run(command, "cut.json")).err.match(/cut\.json is truncated/g)).toHaveLength(1);
    }
  });

  it("with a different fingerprint causes a warning in run and export, and fails check-determinism", async () => {
    const file = spoil({ fingerprint: NONE });
    const ran = await run("run", file, "--json");
    expect([ran.code, ran.out.trim().split("\n").length]).toEqual([0, 1]);
    expect(ran.err).toContain(ANOTHER);
    expect(ran.err).toContain(NONE);
    expect((await run("export", file, "--format", "jepsen")).err).toContain(ANOTHER);
    const verified = await run("check-determinism", file);
    expect(verified.code).toBe(1);
    expect(verified.out).toMatch(/✓ same .*\n✗ invalid .*differs from the saved run/);
    const checked = await run("check-determinism", file, "--json");
    expect([checked.code, JSON.parse(checked.out)]).toMatchObject([
      1,
      { same: true, saved: { fingerprint: NONE, verdict: "invalid" } },
    ]);
  });

  it("from another engine version may differ, which is reported as unknown", async () => {
    const file = spoil({ fingerprint: NONE, engine: "lightcone/0.0.1" });
    const verified = await run("check-determinism", file);
    expect(verified.code).toBe(2);
    expect(verified.out).toMatch(/\? unknown .*saved by engine lightcone\/0\.0\.1/);
    expect((await run("run", file)).err).toContain("saved by engine lightcone/0.0.1");
  });

  it.each([
    ["--seed", "3"],
    ["--set", "loss=0.1"],
    ["--until", "1s"],
  ])("is not compared if a flag changes the run: %s %s", async (...flags) => {
    const file = spoil({ fingerprint: NONE });
    for (const command of ["run", "check-determinism"]) {
      const { code, out, err } = await run(command, file, ...flags);
      expect([code, err]).toEqual([0, ""]);
      expect(out).not.toContain(ANOTHER);
    }
  });

  it("has no fingerprint if it stopped early, because a reopened run continues to the end", async () => {
    expect(readJson("small.run.json").fingerprint).toMatch(/^[0-9a-f]{16}$/);
    await run("export", "small.yaml", "--format", "run", "--until", "1s", "--out", "short.run.json");
    expect(readJson("short.run.json").fingerprint).toBeUndefined();
    await run("export", "small.yaml", "--format", "perfetto", "--until", "1s", "--out", "short.json");
    expect(readFileSync(join(path(), "short.json"), "utf8").slice(0, 5_000)).not.toContain("fingerprint");
    const whole = await run("export", "small.yaml", "--format", "run", "--until", "2s");
    expect((JSON.parse(whole.out) as RunFile).fingerprint).toBe(readJson("small.run.json").fingerprint);
  });

  it("is recognized with its keys sorted", async () => {
    const json = readJson("small.run.json");
    const sorted = Object.fromEntries(Object.entries(json).toSorted(([a], [b]) => (a < b ? -1 : 1)));
    write("sorted.run.json", JSON.stringify(sorted, undefined, 2));
    expect((await run("check-determinism", "sorted.run.json")).out).toContain("matches the saved run");
  });
});

describe("an exported scenario", () => {
  it("runs standalone with the same fingerprint and no --seed", async () => {
    const fingerprintOf = async (...args: string[]): Promise<unknown> =>
      (JSON.parse((await run("run", ...args, "--json")).out) as { fingerprint: string }).fingerprint;
    await run(
      "export",
      "consensus/first-election",
      "--format",
      "scenario",
      "--seed",
      "9",
      "--out",
      "alone.yaml",
    );
    expect((await run("validate", "alone.yaml")).err).toBe("");
    expect(await fingerprintOf("alone.yaml")).toBe(
      await fingerprintOf("consensus/first-election", "--seed", "9"),
    );
  });
});
