import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import type { SensitivityResult } from "../../src/experiments/index.ts";
import { isThorough } from "../thorough.ts";
import { exactSobolIndices, midpoints } from "../sobol-indices.ts";
import { createCliSandbox } from "./command.ts";

const { run, write } = createCliSandbox();

/**
 * Settings that do not affect the mean. The first two change only which random numbers are drawn, and the last changes
 * nothing.
 */
const INERT = ["clients.p.count=1..8", "services.noise.replicas=1,2,3", "services.front.concurrency=50..90"];

/**
 * Generates a chain of services without queueing, so that the mean latency is a known formula: a request visits `noise`, `front`, and
 * with some probability `back`.
 */
function generate(model: number) {
  const random = seedrandom.alea(`chain ${model}`);
  const whole = (low: number, high: number): number => low + Math.floor(random() * (high - low + 1));
  const work = [whole(1, 9), whole(10, 19), whole(20, 60)];
  const [back, latency] = [whole(20, 80), whole(3, 12)];
  const settings = [
    { vary: `services.back.serviceTime=5ms..${back}ms`, values: midpoints(5, back) },
    { vary: `services.front.serviceTime=${work.join("ms,")}ms`, values: work },
    { vary: `network.latency=log(1ms..${latency}ms)`, values: midpoints(0, 1).map((x) => latency ** x) },
    { vary: "services.front.calls[0].probability=0.1..1", values: midpoints(0.1, 1) },
  ];
  const other = 1 + (Math.floor(model / 3) % 3);
  const held = [0, 10, 2, 1];
  const meanLatency = ([x, y]: readonly number[]): number => {
    const [backMs, frontMs, networkMs, probability] = held.with(0, x!).with(other, y!) as [
      number,
      number,
      number,
      number,
    ];
    return 4 * networkMs + frontMs + probability * (backMs + 2 * networkMs);
  };
  const noise = ["exponential(20ms)", "exponential(5ms)", "lognormal(10ms, 1)", "5ms"][model % 4]!;
  const text = `lightcone: 2
title: Chain ${model}
services:
  noise: { concurrency: 50, serviceTime: "${noise}", calls: front }
  front: { concurrency: 50, serviceTime: 10ms, calls: [{ to: back, probability: 1 }] }
  back: { concurrency: 50, serviceTime: 10ms }
clients: { p: { calls: noise, rate: 100/s, maxOperations: 8, mix: { read: 1 }, policy: {} } }
network: { latency: 2ms }
run: { until: 20s }
checks: []
metrics: [latency mean]
`;
  const varied = [settings[0]!, settings[other]!];
  return {
    text,
    flags: [...varied.map(({ vary }) => vary), INERT[model % 3]!].flatMap((vary) => ["--vary", vary]),
    exact: exactSobolIndices([...varied.map(({ values }) => values), [0]], meanLatency),
  };
}

it.runIf(isThorough)(
  "covers the known variance shares of generated scenarios, and rarely reports the inert setting",
  { timeout: 3_600_000 },
  async () => {
    const models = isThorough ? Array.from({ length: 100 }, (_, model) => model) : [7];
    let [covered, falseEffects, resolved] = [0, 0, 0];
    for (const model of models) {
      const { text, flags, exact } = generate(model);
      const { out } = await run("sensitivity", write("chain.yaml", text), ...flags, "--json");
      const { examined, metrics } = JSON.parse(out) as SensitivityResult;
      const { effects, variance } = metrics["latency mean"]!;
      const covers = examined.every((factor, index) =>
        (["firstOrder", "total"] as const).every((kind) => {
          const { low, high } = variance![kind][index]!;
          return low <= exact[factor]![kind] && exact[factor]![kind] <= high;
        }),
      );
      if (covers) covered++;
      if (effects[2]!.verdict === "detected") falseEffects++;
      if (variance!.isResolved) resolved++;
    }
    expect(covered).toBeGreaterThanOrEqual(0.9 * models.length);
    expect(falseEffects).toBeLessThanOrEqual(0.1 * models.length);
    // Intervals from 0 to 100% would cover trivially.
    expect(resolved).toBeGreaterThanOrEqual(0.9 * models.length);
  },
);
