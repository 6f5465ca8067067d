import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import type { ClocksState } from "../../../src/protocols/clocks/clock.ts";
import { createRun, parseScenario, type Run } from "../../../src/scenario/index.ts";
import { evaluate } from "../../scenario/open.ts";

const skewed = "{ n2: { offset: 40ms }, n3: { offset: -25ms, drift: 20000ppm } }";
const steps = "[{ at: 2s, clock-step: n2, by: -300ms }, { at: 3s, clock-drift: n1, by: -100000ppm }]";
const seeds = ["1", "2", "3", "4", "5"];

function runOf(clock: string, { clocks = "{}", faults = "[]", seed = "1", loss = 0 } = {}): Run {
  const text = `lightcone: 2
title: T
cluster: { nodes: 4, program: clocks, options: { clock: ${clock}, interval: exponential(20ms) }, clocks: ${clocks} }
network: { latency: "lognormal(5ms, 0.5)", loss: ${loss}, duplicate: ${loss} }
faults: ${faults}
run: { until: 5s }
`;
  const parsed = parseScenario(text, "f.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const run = createRun(parsed.value, { seed });
  run.advance();
  return run;
}

const verdictOf = (run: Run, invariant: string): string =>
  evaluate(run).checks.find(({ name }) => name === `clocks/${invariant}`)!.verdict;

const sumOf = (run: Run, field: "ordered" | "unordered" | "backwards"): number =>
  run.cluster.nodes.reduce((sum, { state }) => sum + (state as ClocksState)[field], 0);

describe("the clock condition (Lamport 1978)", () => {
  it.each(["lamport", "vector", "hybrid"])("holds for %s clocks under skew, drift and steps", (clock) => {
    for (const seed of seeds) {
      const run = runOf(clock, { clocks: skewed, faults: steps, seed, loss: 0.1 });
      expect(verdictOf(run, "clock-condition"), `seed ${seed}`).toBe("valid");
      expect(sumOf(run, "backwards")).toBe(0);
    }
  });

  it("is violated by physical clocks whose skew exceeds the message delay, or that are stepped", () => {
    const apart = runOf("physical", { clocks: skewed });
    expect(verdictOf(apart, "clock-condition")).toBe("invalid");
    expect(sumOf(apart, "backwards")).toBeGreaterThan(100);
    expect(verdictOf(runOf("physical", { faults: steps }), "clock-condition")).toBe("invalid");
  });

  it("holds for perfectly synchronized physical clocks", () => {
    const run = runOf("physical");
    expect(verdictOf(run, "clock-condition")).toBe("valid");
    expect(sumOf(run, "backwards")).toBe(0);
  });
});

describe("concurrent events", () => {
  it("are always ordered by Lamport clocks", () => {
    const run = runOf("lamport");
    expect(sumOf(run, "ordered")).toBeGreaterThan(50);
    expect(sumOf(run, "unordered")).toBe(0);
  });

  it("are always detected by vector clocks", () => {
    const run = runOf("vector");
    expect(sumOf(run, "ordered")).toBe(0);
    expect(sumOf(run, "unordered")).toBe(sumOf(runOf("lamport"), "ordered"));
  });

  it("produce one annotation for each ordered pair", () => {
    const run = runOf("lamport");
    const notes = valuesOf(run.cluster.notes).filter(({ kind }) => kind === "ordered");
    expect(notes).toHaveLength(sumOf(run, "ordered"));
    expect(notes[0]!.text).toMatch(
      /^event \d+ \(\d+\) and event \d+ of n\d \(\d+\) are concurrent, but their timestamps order the first/,
    );
  });
});

describe("hybrid logical clocks (Kulkarni et al. 2014)", () => {
  it("stay between the node's physical clock and the fastest physical clock", () => {
    for (const seed of seeds) {
      const run = runOf("hybrid", { clocks: skewed, faults: steps, seed });
      expect(verdictOf(run, "hybrid-bound"), `seed ${seed}`).toBe("valid");
    }
  });
});
