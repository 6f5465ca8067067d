import { expect, test } from "vitest";
import { createExperimentWorker } from "../../../src/experiments/index.ts";
import { createSession, describeScaledRun } from "../../../src/session/index.ts";
import { readValues, validateField } from "../../../src/ui/pages/form-experiments/fields.ts";
import {
  runScaled,
  SCALED_RUN_FIELDS,
  scaledRunCommand,
  type ScaledRunState,
} from "../../../src/ui/pages/form-experiments/run-scaled.ts";
import { createInlineWorkerPool } from "./sweep/inline-worker-pool.ts";

const FLEET = `lightcone: 2
title: A fleet
services: { shop: { replicas: 50, concurrency: 4, serviceTime: exponential(100ms) } }
clients: { people: { calls: shop, rate: 500/s, target: random, mix: { read: 1 } } }
run: { until: 5s }
`;
const source = { file: "fleet.yaml", text: FLEET, set: [] };

async function statesOf(text: string, query: string): Promise<Partial<ScaledRunState>[]> {
  const states: Partial<ScaledRunState>[] = [];
  const values = readValues(SCALED_RUN_FIELDS, query);
  let nowMs = 0;
  // With this clock, every batch ends after one job.
  const pool = createInlineWorkerPool([createExperimentWorker(() => (nowMs += 1_000))]);
  await runScaled(pool, { ...source, text }, values, (patch) => states.push({ ...states.at(-1), ...patch }));
  return states;
}

test("shows the estimates before the full-size run, and weights the progress by the size of each run", async () => {
  const states = await statesOf(FLEET, "confirm=true");
  const estimated = states.find(({ result }) => result !== undefined)!;
  expect(estimated).toMatchObject({ runs: 12, share: 1 });
  // Five runs at 1/10, and seven at 3/10.
  expect(estimated.cost).toBeCloseTo(2.6);
  expect(states.find(({ runs }) => runs === 1)!.share).toBeCloseTo(0.1 / 2.6);
  const { value, error, fullSize } = estimated.result!.metrics["goodput"]!;
  expect(Math.abs(value! - 500)).toBeLessThan(error!);
  expect(fullSize).toBeUndefined();
  expect(describeScaledRun(states.at(-1)!.result!, true)).toMatchObject({
    confirmation: "Confirmed: a full-size run lies within the errors.",
    scales: "1/10 (shop: 5 of 50) and 1/3.33 (shop: 15 of 50)",
  });
  const metrics = { goodput: { value: 500, error: 10, fullSize: 511 }, availability: { whyUnknown: "" } };
  expect(
    describeScaledRun({ ...states.at(-1)!.result!, metrics, isConfirmed: false }, true).confirmation,
  ).toBe("Contradicted: a full-size run lies outside the error of goodput.");
  const nearLimit = { availability: { value: 0.99, error: 0.02 } };
  expect(describeScaledRun({ ...estimated.result!, metrics: nearLimit }, false).metrics.rows[0]!.error).toBe(
    "± 2% (97% to 100%)",
  );
});

test("names the component that does not scale, and the field if the scale is too small", async () => {
  const [store] = await statesOf(
    FLEET.replace("concurrency: 4,", "concurrency: 4, warmUp: { duration: 1s },"),
    "",
  );
  expect(store!.refusals![0]).toMatch(/shop.* does not scale: /);
  const [tiny] = await statesOf(FLEET, "scale=1/50");
  expect(tiny!.refusals).toEqual([expect.stringMatching(/^“Scale”: at 1\/50, shop would have fewer than 3/)]);
});

test("validates the scale, and writes every option into the command", () => {
  expect(["auto", "1/100", "2", ""].map((text) => !validateField(SCALED_RUN_FIELDS[0]!, text))).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(scaledRunCommand(source, readValues(SCALED_RUN_FIELDS, "scale=0.1&seeds=8&confirm=true"))).toBe(
    "npx lightcone run fleet.yaml --scale 0.1 --seeds 8 --confirm",
  );
});

test("a session knows before the run that it is large, and that its history will not fit", async () => {
  const session = createSession(() => 0);
  await session.open(source);
  expect(await session.forecast()).toEqual({ warnings: [], largeRun: undefined });
  await session.open({ ...source, text: FLEET.replace("until: 5s", "until: 10h") });
  expect(await session.forecast()).toEqual({
    warnings: [expect.stringContaining("a history of about 18,000,000 operations")],
    largeRun: "A full-size run is slow: it simulates about 18,000,000 requests.",
  });
});
