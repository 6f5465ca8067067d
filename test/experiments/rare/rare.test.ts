import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  prepareRare,
  RareRunner,
  RareSearch,
  type RareQuestion,
  type RareResult,
  type SweepSource,
} from "../../../src/experiments/index.ts";
import { appendFault, createRun, parseScenario } from "../../../src/scenario/index.ts";
import { isThorough } from "../../thorough.ts";

const file = "scenarios/validation/service.yaml";
const source: SweepSource = {
  file,
  text: readFileSync(file, "utf8"),
  set: [["clients.people.rate", "0.5/s"]],
};
const effort = isThorough ? 100 : 25;
const question: RareQuestion = { watch: "waiting + busy of s", calm: 0, reach: 12, effort };
const reaches = [
  { reach: 4, method: "direct", factor: 1.2 },
  { reach: 12, effort: 60, method: "splitting", factor: 1.6 },
  // One in a million.
  ...(isThorough ? [{ reach: 20, effort: 200, method: "splitting", factor: 1.3 }] : []),
];

function search(from: SweepSource, asked: RareQuestion, most = 12): RareResult {
  const prepared = prepareRare(from, asked);
  if (!prepared.ok) throw new Error(prepared.error[0]!.problem);
  const rare = new RareSearch(prepared.value, { confidence: 0.99, precision: 0.15, most });
  const runner = new RareRunner();
  rare.take(runner.run(rare.next()!));
  // Results come in any order.
  for (const job of Array.from({ length: 12 }, () => rare.next() ?? [])
    .flat()
    .reverse())
    rare.take(runner.run(job));
  expect(rare.isOver).toBe(true);
  return rare.result();
}

/** A queue at 30% load, with more options for its service, more sections, and another rate. */
function lightQueue(service: string, more = "", rate = "30/s"): SweepSource {
  const text = `lightcone: 1
title: A queue
services: { s: { work: exponential(10ms), ${service} } }
clients: { users: { calls: s, rate: ${rate}, mix: { read: 1 }, policy: {} } }
run: { until: 60s }
${more}`;
  return { file, text, set: [] };
}

describe("when the assumptions of splitting fail", () => {
  it("counts a level that every periodic pause reaches", () => {
    const { method, everyS } = search(lightQueue("pauses: { every: 40s, for: 1s }"), question);
    expect(method).toBe("direct");
    expect(everyS!.value / 40).toBeCloseTo(1, 1);
  });

  it.each([
    ['"s" pauses about every', lightQueue("pauses: { every: 24h, for: 1s }"), 0],
    ['the fault "pause s1 for 1s" at 50s', lightQueue("", "faults: [{ at: 50s, pause: s1, for: 1s }]"), 1],
    ['the request rate of "users" changes', lightQueue("", "", "[[0s, 1/s], [59s, 1/s], [59s, 1000/s]]"), 1],
    ["only part of the run", lightQueue("", "", "30/s, until: 90s"), 0],
    ["overloaded", lightQueue("", "", "200/s"), 1],
    ["never rises above 0", lightQueue("", "faults: [{ at: 0s, crash: s }]"), 0],
  ])("gives no estimate: %s", (reason, scenario, hits) => {
    const { everyS, inapplicable, observed, isPrecise } = search(scenario, {
      ...question,
      reach: 20,
      effort: 10,
    });
    expect(inapplicable).toContain(reason);
    expect([everyS, isPrecise, observed!.hits]).toEqual([undefined, false, hits]);
  });

  it.each([
    ["1", { isUnconfirmed: true }],
    ["3", { inapplicable: expect.stringContaining("slowly changing state") as string }],
  ])("gives no estimate if only the direct run samples a rare slow request: seed %s", (seed, reason) => {
    const work = ["services.s.work", "mix(99.98% exponential(10ms), 0.02% 600ms)"] as const;
    const result = search({ ...lightQueue(""), set: [work] }, { ...question, reach: 40, effort: 10, seed });
    expect(result).toMatchObject(reason);
    expect(result.everyS).toBeUndefined();
  });
});

describe("rare events", () => {
  it("gives no interval from a few splitting estimates", () => {
    const { estimates, everyS, probability } = search(source, { ...question, reach: 20, effort: 10 }, 4);
    expect([estimates, everyS, probability]).toEqual([4, undefined, undefined]);
  });

  it("gives no interval while the comparison with the direct run is unfinished", () => {
    const prepared = prepareRare(source, { ...question, effort: 10 });
    if (!prepared.ok) throw new Error(prepared.error[0]!.problem);
    const rare = new RareSearch(prepared.value, { confidence: 0.95, precision: 0.01, most: 1_000 });
    const runner = new RareRunner();
    for (let job = 0; job <= 20; job++) rare.take(runner.run(rare.next()!));
    const { estimates, isUnconfirmed, method } = rare.result();
    expect([estimates, isUnconfirmed, method === "splitting"]).toEqual([20, true, false]);
  });

  it.each([
    [{}, ["3", "3.1"]],
    [{ seed: "x" }, ["x", "x.1"]],
  ])("derives its seeds from the scenario's or the given one: %o", (given, seeds) => {
    const prepared = prepareRare(lightQueue("", "seed: 3"), { ...question, effort: 2, ...given });
    if (!prepared.ok) throw new Error(prepared.error[0]!.problem);
    const rare = new RareSearch(prepared.value, { confidence: 0.95, precision: 0.1, most: 10 });
    const direct = rare.next()!;
    rare.take(new RareRunner().run(direct));
    expect([direct.seed, rare.next()!.seed]).toEqual(seeds);
  });

  it("watches a service that starts after another system", () => {
    const { text } = lightQueue("");
    const behind = text
      .replace("calls: s", "calls: b")
      .replace("services: {", "services: { b: { program: balancer, calls: s },");
    const { probability } = search({ file, text: behind, set: [] }, { ...question, reach: 3, effort: 10 });
    // Gambler's ruin from 1 to 3 at a load of 0.3.
    expect(probability!.value).toBeCloseTo((1 / 0.3 - 1) / (1 / 0.3 ** 3 - 1), 1);
  });

  it.each(reaches)(
    "agrees with the gambler's ruin: a queue comes to $reach before it is empty again",
    ({ factor, method, ...some }) => {
      const asked = { ...question, ...some };
      const result = search(source, asked);
      const { probability, everyS, path } = result;
      expect(result.method).toBe(method);
      // From 1, with a load of one half: 1 / (2ⁿ − 1). A busy period begins 0.25 times a second.
      const expected = 1 / (2 ** asked.reach - 1);
      expect(probability!.low).toBeLessThan(expected);
      expect(probability!.high).toBeGreaterThan(expected);
      expect(probability!.value / expected).toBeGreaterThan(1 / factor);
      expect(probability!.value / expected).toBeLessThan(factor);
      expect(everyS!.value * probability!.value).toBeCloseTo(4, 0);
      expect(reachedIn(path!)).toBe(asked.reach);
    },
  );

  it.each([
    ["waitin of s", 'no level "waitin"; did you mean waiting?'],
    ["arrived of s", 'no level "arrived"'],
    ["busy of t", 'no system or node "t"'],
  ])("refuses %s", (watch, problem) => {
    const prepared = prepareRare(source, { ...question, watch });
    expect(prepared.ok ? "" : prepared.error[0]!.problem).toContain(problem);
  });
});

/** The level of an ordinary run of the document with these seeds, at the moment that was told. */
function reachedIn({
  seed,
  reseeds,
  reachedUs,
}: {
  seed: string;
  reseeds: readonly { atUs: number; seed: string }[];
  reachedUs: number;
}): number {
  let { text } = source;
  for (const reseed of reseeds) {
    const next = appendFault(text, file, reseed.atUs, `reseed: "${reseed.seed}"`);
    if (!next.ok) throw new Error(next.error[0]!.problem);
    text = next.value;
  }
  const scenario = parseScenario(text, file, { set: [...source.set, ["run.until", "1000000h"]] });
  if (!scenario.ok) throw new Error(scenario.error[0]!.problem);
  const run = createRun(scenario.value, { seed });
  run.advance({ untilUs: reachedUs });
  const { queue, inUse } = run.cluster.nodes[0]!.state as {
    queue: { length: number };
    inUse: { present: number };
  };
  return queue.length + inUse.present;
}
