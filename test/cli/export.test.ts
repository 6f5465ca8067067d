import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { small } from "./scenarios.ts";
import { createCliSandbox } from "./command.ts";

const { run, write, files, path } = createCliSandbox();
const read = (name: string): string => readFileSync(join(path(), name), "utf8");

describe("lightcone export", () => {
  it("writes the same output to stdout or to a file", async () => {
    write("small.yaml", small);
    const { code, out, err } = await run("export", "small.yaml", "--format", "csv");
    expect([code, err]).toEqual([0, ""]);
    expect(out).toMatch(/^event,time_us,kind,/);
    expect((await run("export", "small.yaml", "--format", "csv", "--out", "events.csv")).out).toBe("");
    expect(read("events.csv")).toBe(out);
    expect(files().some((file) => file.endsWith(".partial"))).toBe(false);
  });

  it("writes the same bytes for any path to the scenario, and omits the directory name", async () => {
    for (const format of ["perfetto", "run", "otlp"]) {
      const relative = (await run("export", "small.yaml", "--format", format)).out;
      expect((await run("export", join(path(), "small.yaml"), "--format", format)).out).toBe(relative);
      expect(relative).toContain("small.yaml");
      expect(relative).not.toContain(path());
    }
  });

  it("applies --seed, --set and --until", async () => {
    const csv = async (...args: string[]): Promise<string> =>
      (await run("export", "small.yaml", "--format", "csv", ...args)).out;
    const one = await csv();
    expect(await csv("--seed", "another")).not.toBe(one);
    expect(await csv("--set", "loss=0.2")).toContain(" is lost");
    const half = await csv("--until", "1s");
    // Rows without an event number list the messages that are pending at the end.
    expect(one.startsWith(half.replaceAll(/^,.*\r\n/gm, ""))).toBe(true);
    expect(half.length).toBeLessThan(one.length);
  });

  it("writes the same Perfetto trace as `run --trace`", async () => {
    await run("export", "small.yaml", "--format", "perfetto", "--out", "a.json");
    await run("run", "small.yaml", "--trace", "b.json");
    expect(read("b.json")).toBe(read("a.json"));
    expect(JSON.parse(read("a.json"))).toHaveProperty("traceEvents");
  });

  it.each([
    ["valid", small],
    [
      "invalid",
      small
        .replace("heartbeatInterval: 50ms", "heartbeatInterval: 50ms, reads: local")
        .replace("keys: 2", "keys: 1, target: random")
        .replace("crash: n1, for: 300ms", "isolate: follower, for: 1s"),
    ],
  ])(
    "writes a Jepsen history that gets the same verdict from `check` as from `run`: %s",
    async (verdict, document) => {
      write("run.yaml", document);
      await run("export", "run.yaml", "--format", "jepsen", "--out", "history.edn");
      const checked = await run("check", "history.edn", "--model", "cas-register", "--json");
      expect(JSON.parse(checked.out)).toMatchObject({ verdict });
      expect(checked.code).toBe((await run("run", "run.yaml")).code);
    },
  );

  it.each(["run", "perfetto", "shiviz", "otlp", "jepsen"])(
    "writes a file that reopens as the same run: %s",
    async (format) => {
      const args = ["--seed", "another", "--set", "loss=0.1"];
      const fingerprint = async (...words: string[]): Promise<string> =>
        (JSON.parse((await run("run", ...words, "--json")).out) as { fingerprint: string }).fingerprint;
      await run("export", "small.yaml", "--format", format, "--out", "again", ...args);
      expect(await fingerprint("again")).toBe(await fingerprint("small.yaml", ...args));
      expect(await fingerprint("again", "--seed", "3")).toBe(
        await fingerprint("small.yaml", "--seed", "3", "--set", "loss=0.1"),
      );
    },
  );

  it("warns that a Jepsen history omits the calls to a service", async () => {
    const script = "[{ at: 1ms, client: p1, read: x }, { at: 500ms, client: p1, read: x }]";
    write(
      "service.yaml",
      `lightcone: 2\ntitle: T\nservices: { s: {} }\nclients: { p: { calls: s, script: ${script} } }\nrun: { until: 1s }`,
    );
    const { code, out, err } = await run("export", "service.yaml", "--format", "jepsen");
    expect(code).toBe(0);
    for (const text of [out, err]) expect(text).toContain("has 0 operations and omits 2 calls");
    expect((await run("export", write("store.yaml", small), "--format", "jepsen")).err).toBe("");
  });

  it("identifies a trace that Lightcone did not write", async () => {
    write("foreign.json", '{"traceEvents":[]}');
    const { code, err } = await run("run", "foreign.json");
    expect(code).toBe(3);
    expect(err).toContain(
      "foreign.json:1:1: this is a trace for Perfetto or chrome://tracing that Lightcone did not write",
    );
  });

  it("suggests the nearest format without running or writing anything", async () => {
    const { code, err } = await run("export", "small.yaml", "--format", "perfeto", "--out", "never.json");
    expect(code).toBe(3);
    expect(err).toContain('did you mean "perfetto"');
    expect(err).toContain("shiviz");
    expect(files()).not.toContain("never.json");
  });

  it("reports a missing output directory before the run", async () => {
    const { code, err } = await run("export", "small.yaml", "--format", "csv", "--out", "nowhere/a.csv");
    expect(code).toBe(3);
    expect(err).toContain("output directory does not exist");
  });

  it("writes the events within the limit, warns, and exits with 2", async () => {
    write("budget.yaml", small.replace("until: 2s", "until: 2s, limits: { events: 300 }"));
    const { code, out, err } = await run("export", "budget.yaml", "--format", "csv");
    expect(code).toBe(2);
    expect(err).toContain("the limit of 300 events was reached (run.limits)");
    expect(out.match(/^\d+,/gm)).toHaveLength(300);
  });
});
