import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, write, files, path, interrupt } = createCliSandbox();
const rate = "workload.rate=10/s..200/s";
const condition = "metric(operations) < 200";

describe("lightcone threshold", () => {
  it("finds the same threshold with any number of workers", async () => {
    write("small.yaml", small);
    const args = [
      "threshold",
      "small.yaml",
      "--vary",
      rate,
      "--condition",
      condition,
      "--precision",
      "5%",
      "--json",
    ];
    const one = await run(...args, "--workers", "1");
    const two = await run(...args, "--workers", "2", "--out", "trials.csv");
    expect(one.code).toBe(0);
    const found = JSON.parse(one.out) as Record<string, unknown>;
    expect(found).toMatchObject({
      kind: "found",
      holds: "up-to",
      isPrecise: true,
      range: { low: 10, high: 200, unit: "/s" },
      engine: expect.stringMatching(/^lightcone\//) as string,
      scenario: expect.stringMatching(/^[0-9a-f]{16}$/) as string,
      command: `npx lightcone threshold small.yaml --vary ${rate} --condition '${condition}' --precision 5%`,
    });
    // The condition fails at about 100 operations per second over two seconds.
    expect(found["low"]).toBeGreaterThan(85);
    expect(found["high"]).toBeLessThan(115);
    // P(Poisson(2λ) < 200) ≥ 95% requires λ ≤ 88.7.
    expect((found["safe"] as { value: number }).value).toBeLessThan(88.7);
    const again = JSON.parse(two.out) as Record<string, unknown>;
    expect({ ...again, wallMs: 0, workers: 0 }).toEqual({ ...found, wallMs: 0, workers: 0 });
    expect(files()).toContain("trials.csv");
  });

  it("prints partial results and exits with 2 when the run limit is reached", async () => {
    const args = [
      "--vary",
      rate,
      "--condition",
      condition,
      "--precision",
      "0.01%",
      "--max-runs",
      "50",
      "--probability",
      "90%",
    ];
    const { code, out } = await run("threshold", "small.yaml", ...args);
    expect(code).toBe(2);
    expect(out).toContain("No safe value yet");
    expect(out).toMatch(
      /Threshold for runs of 2s: as workload.rate rises, the condition starts to fail in more than 10% of runs at about \S+/,
    );
    expect(out).toContain("The interval is wider than the requested ±0.01%");
    expect(out).toContain("--probability 90%");
  });

  it("overwrites only a partial table with a partial table", async () => {
    const args = [
      "threshold",
      write("small.yaml", small),
      "--vary",
      rate,
      "--workers",
      "1",
      "--out",
      "kept.csv",
    ];
    const endless = [...args, "--condition", condition, "--precision", "0.1%", "--max-runs", "100000"];
    const table = (): string => readFileSync(join(path(), "kept.csv"), "utf8");
    expect(interrupt(2_500, ...endless).err).toContain("kept.csv has only the runs that finished");
    expect(files()).toContain("kept.csv.incomplete");
    await run(...args, "--condition", "metric(operations) < 9999");
    expect(files()).not.toContain("kept.csv.incomplete");
    const complete = table();
    expect(interrupt(2_500, ...endless).err).toContain("kept.csv is unchanged");
    expect(table()).toBe(complete);
  });

  it("reports that a range has no threshold, and exits with 2", async () => {
    const { code, out } = await run(
      "threshold",
      "small.yaml",
      "--vary",
      rate,
      "--condition",
      "metric(operations) < 9999",
    );
    expect(code).toBe(2);
    expect(out).toMatch(
      /Safe at workload.rate = 200\/s for runs of .*\n.*\n  There is no threshold from 10\/s to 200\/s/,
    );
  });

  it.each([
    [["--vary", "workload.rate=fast..slow", "--condition", condition], '"fast..slow" is not a range'],
    [["--vary", "workload.rate=9/s", "--condition", condition], '"9/s" is not a range'],
    [
      ["--vary", rate, "--condition", "metric(latency p98) < 5ms"],
      '--condition: unknown metric "latency p98"',
    ],
    [["--vary", rate, "--condition", "operationz"], '--condition: unknown metric "operationz"'],
    [
      ["--vary", rate, "--condition", "latency p99"],
      '--condition: "latency p99" is a metric, not a condition',
    ],
    [["--vary", "workload.rat=1/s..9/s", "--condition", condition], "--vary: "],
    [["--vary", rate, "--condition", condition, "--out", "r.txt"], "a name that ends in .csv"],
  ])("rejects %j", async (flags, problem) => {
    const { code, err } = await run("threshold", "small.yaml", ...flags);
    expect(code).toBe(3);
    expect(err).toContain(problem);
  });
});
