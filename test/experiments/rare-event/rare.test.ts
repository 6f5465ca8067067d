import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { startRun } from "../../../src/experiments/rare-event/flux.ts";
import {
  createGaugeReader,
  prepareRare,
  type PreparedRare,
  type RareEstimate,
  RareRunner,
  RareSearch,
  type RareEventQuery,
  type RareResult,
  type SweepSource,
} from "../../../src/experiments/index.ts";
import { RandomStreams } from "../../../src/kernel/index.ts";
import { appendFault, createRun, parseScenario } from "../../../src/scenario/index.ts";
import { isThorough, scaledRuns } from "../../thorough.ts";

const file = "scenarios/validation/service.yaml";
const source: SweepSource = {
  file,
  text: readFileSync(file, "utf8"),
  set: [["clients.people.rate", "0.5/s"]],
};
const splits = isThorough ? 100 : 25;
const question: RareEventQuery = { gauge: "queue-length + active of s", baseline: 0, threshold: 12, splits };

const NO_HITS = {
  durationUs: 4e10,
  timeAtBaselineUs: 2e10,
  excursions: 10_000,
  hitsUs: [],
  maxLevel: 9,
  peaks: [],
  rareBranch: undefined,
  path: undefined,
};

function prepare(from: SweepSource, asked: RareEventQuery): PreparedRare {
  const prepared = prepareRare(from, asked);
  if (!prepared.ok) throw new Error(prepared.error[0]!.problem);
  return prepared.value;
}

function search(from: SweepSource, asked: RareEventQuery, maxEstimates = 200, precision = 0.9): RareResult {
  const rare = new RareSearch(prepare(from, asked), { confidence: 0.99, precision, maxEstimates });
  const runner = new RareRunner();
  // Deliver results out of order.
  while (!rare.isOver)
    for (const job of [...rare.next(), ...rare.next()].reverse()) rare.take([runner.run(job)]);
  return rare.result();
}

/** Returns the mean first-passage time of a birth-death chain from 0 to `threshold`, in seconds. */
function passageTimeS(birthRate: number, deathRate: (level: number) => number, threshold: number): number {
  let [stepS, totalS] = [0, 0];
  for (let level = 0; level < threshold; level++) {
    stepS = (1 + deathRate(level) * stepS) / birthRate;
    totalS += stepS;
  }
  return totalS;
}

function covers({ meanTimeS }: RareResult, exactS: number): boolean {
  return meanTimeS!.low <= exactS && exactS <= meanTimeS!.high;
}

/** Returns a queue at 30% load by default, with additional service options and sections. */
function lightQueue(service: string, more = "", rate = "30/s"): SweepSource {
  const text = `lightcone: 2
title: A queue
services: { s: { serviceTime: exponential(10ms), ${service} } }
clients: { users: { calls: s, rate: ${rate}, mix: { read: 1 }, policy: {} } }
run: { until: 60s }
${more}`;
  return { file, text, set: [] };
}

function withWork(work: string): SweepSource {
  return { ...lightQueue(""), set: [["services.s.serviceTime", work]] };
}

describe("when the assumptions of splitting fail", () => {
  it("directly measures a level that every periodic pause reaches", () => {
    const { method, meanTimeS } = search(lightQueue("pauses: { interval: 40s, duration: 1s }"), question);
    expect(method).toBe("direct");
    expect(meanTimeS!.value / 40).toBeCloseTo(1, 1);
  });

  it.each([
    ['"s" pauses about every', lightQueue("pauses: { interval: 24h, duration: 1s }"), 0],
    ['the fault "pause s1 for 1s" at 50s', lightQueue("", "faults: [{ at: 50s, pause: s1, for: 1s }]"), 1],
    ['the request rate of "users" changes', lightQueue("", "", "[[0s, 1/s], [59s, 1/s], [59s, 1000/s]]"), 1],
    ["only part of the run", lightQueue("", "", "30/s, until: 90s"), 0],
    ['a "reseed" fault', lightQueue("", "faults: [{ at: 1s, reseed: x }]"), 0],
    ["Pareto", withWork("mix(99% exponential(10ms), 1% pareto(1us, 1.5))"), 0],
    ["the tail of a distribution", withWork("percentiles(p0=1ms, p99.9999=20ms, p100=10s)"), 0],
    ["the tail of a distribution", withWork("mix(99.9999% exponential(10ms), 0.0001% 10s)"), 0],
    ["never rises above 0", lightQueue("", "faults: [{ at: 0s, crash: s }]"), 0],
  ])("gives no estimate: %s", (reason, scenario, hits) => {
    const { meanTimeS, inapplicable, observed, isPrecise } = search(scenario, {
      ...question,
      threshold: 20,
      splits: 10,
    });
    expect(inapplicable).toContain(reason);
    expect([meanTimeS, isPrecise, observed!.hits]).toEqual([undefined, false, hits]);
  });

  it("gives no estimate if splitting disagrees with the direct run", () => {
    const rare = new RareSearch(prepare(source, question), {
      confidence: 0.95,
      precision: 0.5,
      maxEstimates: 100,
    });
    rare.next();
    rare.take([{ kind: "direct", run: { ...NO_HITS, peaks: [{ level: 9, count: 50 }] } }]);
    const estimate = { probability: 1e-6, cycleUs: 4e6, probes: [1e-4], maxLevel: 12, isStuck: false };
    while (!rare.isOver) rare.take([{ kind: "splitting", seed: rare.next()[0]!.seed, estimate }]);
    expect(rare.result().inapplicable).toContain("1 of 10000 excursions reach 9, but 50 do");
    expect(rare.result().meanTimeS).toBeUndefined();
  });

  it("gives no estimate if the hits are confined to the start of some runs", () => {
    const rare = new RareSearch(prepare(source, question), {
      confidence: 0.95,
      precision: 0.5,
      maxEstimates: 100,
    });
    rare.take([{ kind: "direct", run: { ...NO_HITS, hitsUs: Array.from({ length: 100 }, () => 1e6) } }]);
    expect(rare.result().meanTimeS).toBeUndefined();
  });

  it("does not suggest more splits if there is no load", () => {
    const { inconclusive } = search({ ...source, set: [["clients.people.rate", "0/s"]] }, question);
    expect(inconclusive).toMatch(/^the level stayed at 0 .* has a load/);
  });

  it("stops searching for a level beyond the queue's limit", () => {
    const result = search(lightQueue("maxInFlight: 3"), { ...question, splits: 5 });
    expect([result.meanTimeS, result.estimates]).toEqual([undefined, 50]);
    expect(result.inconclusive).toContain("no run exceeded level 3");
  });
});

describe("the mean time to a level", () => {
  const contention = "concurrency: 1000, contention: { halfSpeedAt: 6, exponent: 2 }";
  const contended = (level: number): number => (100 * level) / (1 + (level / 6) ** 2);
  it.each([
    ["a common level", "direct", "", 50, () => 100, 4],
    ["an overloaded queue", "direct", "", 200, () => 100, 20],
    ["a collapse that is permanent", "direct", contention, 220, contended, 40],
    ["a rare collapse", "splitting", contention, 165, contended, 25],
  ])("agrees with the birth-death chain for %s", (_, method, service, rate, deathRate, threshold) => {
    const result = search(lightQueue(service, "", `${rate}/s`), { ...question, threshold });
    expect([result.method, covers(result, passageTimeS(rate, deathRate, threshold))]).toEqual([method, true]);
  });

  // Use a naive splitting estimator for an M/M/1 queue at half load, because the simulator is too slow for this many
  // searches.
  it.each([25, 200])("covers the exact value at the stated confidence with %i splits", (branches) => {
    const random = new RandomStreams("coverage").get("chain");
    const climbs = (from: number, to: number): boolean => {
      let level = from;
      while (level > 0 && level < to) level += random() < 1 / 3 ? 1 : -1;
      return level === to;
    };
    const estimate = (): RareEstimate => {
      let probability = 1;
      for (let level = 1; level < 13; level += 3)
        probability *=
          Array.from({ length: branches }).filter(() => climbs(level, level + 3)).length / branches;
      const path = { seed: "", reseeds: [], reachedUs: 0 };
      return { probability, cycleUs: 4e6, probes: [], maxLevel: 13, isStuck: false, path };
    };
    const prepared = prepare(source, { ...question, threshold: 13 });
    const searches = scaledRuns(2_000);
    const covered = Array.from({ length: searches }).filter(() => {
      const rare = new RareSearch(prepared, { confidence: 0.95, precision: 0.9, maxEstimates: 1_000 });
      rare.next();
      rare.take([{ kind: "direct", run: NO_HITS }]);
      while (!rare.isOver)
        rare.take([{ kind: "splitting", seed: rare.next()[0]!.seed, estimate: estimate() }]);
      // An excursion begins every 4 s, and one in 2¹³ − 1 reaches the level (gambler's ruin).
      return covers(rare.result(), 4 * (2 ** 13 - 1));
    }).length;
    const standardError = Math.sqrt((0.95 * 0.05) / searches);
    expect(covered / searches).toBeGreaterThan(0.95 - 2.5 * standardError);
  });
});

describe("rare events", () => {
  it("gives no interval from too few splitting estimates", () => {
    const { estimates, meanTimeS, inconclusive } = search(
      source,
      { ...question, threshold: 20, splits: 10 },
      4,
    );
    expect([estimates, meanTimeS]).toEqual([4, undefined]);
    expect(inconclusive).toContain("at least 20 estimates");
  });

  it.each([
    [{}, ["3", "3.1"]],
    [{ seed: "x" }, ["x", "x.1"]],
  ])("derives its seeds from the scenario's seed or the given one: %o", (given, seeds) => {
    const prepared = prepare(lightQueue("", "seed: 3"), { ...question, splits: 2, ...given });
    const rare = new RareSearch(prepared, { confidence: 0.95, precision: 0.1, maxEstimates: 10 });
    const direct = rare.next()[0]!;
    rare.take([new RareRunner().run(direct)]);
    expect([direct.seed, rare.next()[0]!.seed]).toEqual(seeds);
  });

  it.each([
    [3, { method: "direct", meanTimeS: expect.anything() as unknown }],
    [40, { inconclusive: "the direct run did not finish; allow more time" }],
  ])("keeps the observations of a stopped direct run, for level %i", (threshold, expected) => {
    const prepared = prepare(lightQueue(""), { ...question, threshold, splits: 100_000 });
    const rare = new RareSearch(prepared, { confidence: 0.999, precision: 0.01, maxEstimates: 10 });
    let polls = 0;
    rare.take([new RareRunner().run(rare.next()[0]!, () => ++polls > 20_000)]);
    const { observed, inapplicable, ...result } = rare.result();
    expect(result).toMatchObject({ ...expected, estimates: 0, isPrecise: false });
    expect(observed!.maxLevel).toBeGreaterThanOrEqual(3);
    expect([inapplicable, rare.next(), rare.isOver]).toEqual([undefined, [], false]);
    if (result.meanTimeS === undefined) return;
    const exactS = passageTimeS(30, () => 100, threshold);
    expect(result.meanTimeS.low).toBeLessThan(exactS);
    expect(result.meanTimeS.high).toBeGreaterThan(exactS);
  });

  it("observes a service that is listed after another system", () => {
    const { text } = lightQueue("");
    const behind = text
      .replace("calls: s", "calls: b")
      .replace("services: {", "services: { b: { program: load-balancer, calls: s },");
    const { probability } = search(
      { file, text: behind, set: [] },
      { ...question, threshold: 3, splits: 10 },
    );
    // Gambler's ruin from 1 to 3 at a load of 0.3.
    expect(probability!.value).toBeCloseTo((1 / 0.3 - 1) / (1 / 0.3 ** 3 - 1), 1);
  });

  it.each([
    { threshold: 4, method: "direct" },
    { threshold: 12, method: "splitting" },
    // A probability of about one in a million.
    ...(isThorough ? [{ threshold: 20, method: "splitting" }] : []),
  ])("agrees with the gambler's ruin, and finds a run that reaches $threshold", ({ threshold, method }) => {
    const result = search(source, { ...question, threshold });
    const { probability, path } = result;
    const exactS = passageTimeS(0.5, () => 1, threshold);
    expect([result.method, covers(result, exactS)]).toEqual([method, true]);
    // At a load of 0.5, the probability of reaching level n from level 1 is 1 / (2ⁿ − 1).
    expect(probability!.low).toBeLessThan(1 / (2 ** threshold - 1));
    expect(probability!.high).toBeGreaterThan(1 / (2 ** threshold - 1));
    expect(reachedIn(path!)).toBe(threshold);
  });

  it.each([
    ["queue-lenght of s", 1, 'unknown gauge "queue-lenght"', "queue-length"],
    ["active + waiting for cpu", 10, 'unknown gauge "waiting for cpu"', "run-queue-length"],
    ["waiting + busy of s", 1, 'unknown gauge "waiting"', "queue-length"],
    ["queue-length + busy of s", 16, 'unknown gauge "busy"', "active"],
    ["in flight", 1, 'unknown gauge "in flight"', "in-flight"],
    ["lag", 1, 'unknown gauge "lag"', "consumer-lag"],
    ["alive", 1, 'unknown gauge "alive"', "healthy"],
    ["arrived of s", 1, 'unknown gauge "arrived"', undefined],
    ["active of ss", 11, 'unknown system or node "ss"', "s"],
    ["active of s + concurrency of s", 27, '"of" is given twice', undefined],
    ["concurrency - active", 13, "gauges can only be added", undefined],
    ["active / 2", 8, "gauges can only be added", undefined],
    ["0.5 * active", 5, "gauges can only be added", undefined],
    ["active * concurrency", 8, "gauges can only be added", undefined],
    ["active + 1", 8, "gauges can only be added", undefined],
    ["active > 1", 1, "a gauge must be a number", undefined],
    ["3", 1, "expected a gauge", undefined],
  ])("rejects %s", (gauge, column, problem, nearest) => {
    const prepared = prepareRare(source, { ...question, gauge });
    const [error] = prepared.ok ? [] : prepared.error;
    expect([error?.file, error?.column, error?.nearest]).toEqual(["--gauge", column, nearest]);
    expect(error?.problem).toContain(problem);
  });

  it("evaluates weights and parentheses", () => {
    const { spec, plan } = prepare(source, question);
    const { cluster, levelOf } = startRun(spec, plan, "1");
    while (levelOf() < 3) cluster.step();
    const read = (gauge: string): number =>
      createGaugeReader(cluster, prepare(source, { ...question, gauge }).plan.watched)();
    // The service has one slot, so two of the three requests are queued.
    expect(["in-flight", "3*queue-length + active of s", "(in-flight+active) * 2"].map(read)).toEqual([
      3, 7, 8,
    ]);
  });
});

/** Replays the scenario with these reseeds as an ordinary run, and returns its level at the reported time. */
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
    inUse: { count: number };
  };
  return queue.length + inUse.count;
}

it("sums each observed gauge over all nodes that have it", () => {
  const text = readFileSync("scenarios/messages/backpressure.yaml", "utf8");
  const nodesOf = (gauge: string): readonly string[] =>
    prepare({ file: "backpressure.yaml", text, set: [] }, { ...question, gauge }).plan.watched.nodes;
  expect(new Set(nodesOf("age + active"))).toEqual(new Set([...nodesOf("age"), ...nodesOf("active")]));
});
