import { describe, expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, write } = createCliSandbox();

interface Repeated {
  readonly runs: number;
  readonly wallMs: number;
  readonly isPrecise: boolean;
  readonly metrics: Record<string, { value: number; low: number; high: number; tooFew?: object }>;
  readonly claims: Record<string, { passed: number; runs: number }>;
}

async function repeat(
  ...args: readonly string[]
): Promise<{ readonly code: number | null; readonly found: Repeated }> {
  const { code, out } = await run("run", "small.yaml", "--json", ...args);
  return { code, found: JSON.parse(out) as Repeated };
}

describe("lightcone run with several seeds", () => {
  it("reports only the condition of a claim that was written for other settings", async () => {
    const args = ["--set", "load=90/s", "--seeds", "2", "--workers", "1"];
    const { out } = await run("run", "overload/utilization-and-latency", ...args);
    expect(out).toMatch(/^ {2}metric\(latency mean\) > 18ms .* written for other settings\) +0%/m);
  });

  it("adds seeds until the requested precision is reached, with the same result for any number of workers", async () => {
    write("small.yaml", small);
    const args = ["--precision", "5%", "--metric", "time-to-leader"];
    const { code, found } = await repeat(...args, "--workers", "1");
    const { value, low, high } = found.metrics["time-to-leader"]!;
    expect(code).toBe(0);
    expect((high - low) / 2 / value).toBeLessThanOrEqual(0.05);
    expect(found).toMatchObject({ isPrecise: true, claims: { "Nothing is lost": { passed: found.runs } } });
    const again = (await repeat(...args, "--workers", "2")).found;
    expect({ ...again, wallMs: 0 }).toEqual({ ...found, wallMs: 0 });
  });

  it("claims no precision if there is no metric", async () => {
    const args = ["--precision", "2%", "--set", "metrics=[]"];
    expect((await repeat(...args)).found).not.toHaveProperty("isPrecise");
    expect((await run("run", "small.yaml", ...args)).out).toContain("precision    not applicable");
  });

  it("reports that a p99 has too few samples, and how many are needed", async () => {
    expect((await repeat("--seeds", "10")).found.metrics["latency p99"]).toMatchObject({
      tooFew: { required: 299 },
    });
    const { out } = await run("run", "small.yaml", "--seeds", "10");
    expect(out).toMatch(
      /latency p99 +– +too few successful requests: \d+ per run, but at least 299 are required; send \d+ times as many/,
    );
    const [count, factor] = /(\d+) per run.*send (\d+) times/.exec(out)!.slice(1).map(Number) as [
      number,
      number,
    ];
    expect([count * (factor - 1) < 299, count * factor >= 299]).toEqual([true, true]);
  });

  it("attributes a small sample to failures rather than to the length of the run", async () => {
    const faults = "faults=[{ at: 1s, crash: all }]";
    const { out } = await run("run", "small.yaml", "--seeds", "3", "--set", faults);
    expect(out).toMatch(
      /too few successful requests: .*; covers [\d.]+% of [\d,]+ requests.*the others failed/,
    );
    expect(out).not.toContain("times as many");
  });

  it("exits with 2 and names the limit that stopped it early", async () => {
    const byRuns = await run("run", "small.yaml", "--precision", "0.1%", "--max-runs", "40");
    expect(byRuns.code).toBe(2);
    expect(byRuns.out).toContain("±0.1% not reached, stopped at --max-runs");
    const byTime = await run(
      "run",
      "small.yaml",
      "--precision",
      "0.01%",
      "--max-runs",
      "10000000",
      "--time-limit",
      "100ms",
    );
    expect(byTime.code).toBe(2);
    expect(byTime.out).toContain("--time-limit was reached");
  });

  it.each([
    [["--precision", "5%", "--seed", "3"], "--seed: the seeds are 1, 2, 3, … with --precision"],
    [["--precision", "5%", "--trace", "t.json"], "--trace: requires a single run"],
    [["--precision", "90%"], "expected a precision from 0.01% to 50%"],
    [["--confidence", "99%"], "--confidence: a single run has no confidence interval"],
    [["--seeds", "1"], "expected a whole number from 2 to"],
    [["--seeds", "3", "--precision", "5%"], "cannot be used with option"],
    [["--seeds", "3", "--steady-state"], "--steady-state: requires a single run"],
    [["--workers", "2"], "--workers: a single run uses one thread"],
    [["--max-runs", "5"], "--max-runs: only limits the runs of --precision"],
    [["--seeds", "3", "--max-runs", "2"], "--max-runs: only limits the runs of --precision"],
    [["--precision", "5%", "--confidence", "99"], "such as 99%"],
  ])("rejects %j", async (flags, problem) => {
    const { code, err } = await run("run", "small.yaml", ...flags);
    expect(code).toBe(3);
    expect(err).toContain(problem);
  });
});
