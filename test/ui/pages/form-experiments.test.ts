import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createExperimentWorker, riskByPeriod, type SweepSource } from "../../../src/experiments/index.ts";
import {
  changedValues,
  readValues,
  validateField,
  withLabels,
  type Field,
} from "../../../src/ui/pages/form-experiments/fields.ts";
import {
  modelCheckCommand,
  modelCheckFields,
  withBounds,
} from "../../../src/ui/pages/form-experiments/model-check-form.ts";
import {
  rareEventCommand,
  rareEventFields,
  runRareEvent,
  type RareEventState,
} from "../../../src/ui/pages/form-experiments/run-rare-event.ts";
import { shownEntries } from "../../../src/ui/views/scenario-list/entries.ts";
import { createInlineWorkerPool } from "./sweep/inline-worker-pool.ts";

const worker = createExperimentWorker(() => 0);

const sourceOf = (name: string): SweepSource => ({
  file: name,
  text: readFileSync(`scenarios/${name}.yaml`, "utf8"),
  set: [],
});

function unwrap<T>(result: { ok: true; value: T } | { ok: false; error: unknown }): T {
  if (!result.ok) throw new Error(JSON.stringify(result.error));
  return result.value;
}

const queue = sourceOf("overload/utilization-and-latency");
const rareFields = (): readonly Field[] =>
  unwrap(rareEventFields({ gauges: worker.findRareGauges(queue) }, { of: queue.file }));
const boundsFields = (source: SweepSource): readonly Field[] =>
  unwrap(modelCheckFields({ modelBounds: worker.readModelBounds(source) }));

test("estimates the first-passage time of an M/M/1 queue", async () => {
  const values = readValues(
    rareFields(),
    "gauge=queue-length+%2B+active&threshold=12&splits=30&precision=50&confidence=99",
  );
  let state: Partial<RareEventState> = {};
  const error = await runRareEvent(createInlineWorkerPool(), queue, values, (patch) => {
    state = { ...state, ...patch };
  });
  expect(error).toBeUndefined();
  // With λ = 50/s and μ = 100/s, going from k to k + 1 requests takes (2^(k+1) − 1) / 50 s on average.
  const exactS = (2 ** 13 - 2 - 12) / 50;
  expect(state.result!.meanTimeS!.low).toBeLessThan(exactS);
  expect(state.result!.meanTimeS!.high).toBeGreaterThan(exactS);
  expect(state.example).toContain("lightcone: 2");
  expect(rareEventCommand(queue, values)).toBe(
    "npx lightcone rare-event overload/utilization-and-latency --gauge 'queue-length + active' --threshold 12 --splits 30 --precision 50% --confidence 99%",
  );
}, 600_000);

test("gives an event a probability of 1 − 1/e within its mean time", () => {
  const meanTimeS = { value: 3_600, low: 1_800, high: 7_200 };
  const risks = riskByPeriod({ method: "splitting", meanTimeS, estimates: 20, isPrecise: false });
  const { low, value, high } = risks.find(({ period }) => period === "1 hour")!;
  expect([low, value, high].map((risk) => risk.toFixed(3))).toEqual(["0.393", "0.632", "0.865"]);
});

test("names the fields of an invalid form by their labels", async () => {
  const fields = rareFields();
  const error = await runRareEvent(
    createInlineWorkerPool(),
    queue,
    readValues(fields, "baseline=30"),
    () => undefined,
  );
  expect(withLabels(error!, fields)).toBe("“Threshold”: 20 must be greater than “Baseline” 30");
  const threshold = fields.find(({ name }) => name === "threshold")!;
  for (const text of ["", "0", "1.5", "many"])
    expect(validateField(threshold, text)).toContain("whole number");
});

test("restores a form from its URL, including a field that was cleared", () => {
  const fields = boundsFields(sourceOf("consensus/split-vote"));
  const values = { ...readValues(fields, ""), maxTimeouts: "", always: "leader <= 1; leader + follower > 0" };
  expect(readValues(fields, new URLSearchParams(changedValues(fields, values)).toString())).toEqual(values);
});

test("explains why an experiment does not apply", () => {
  expect(worker.readModelBounds(queue).ok).toBe(false);
  expect(worker.findRareGauges(sourceOf("overload/retry-storm"))).toEqual({
    ok: false,
    error: expect.stringContaining("must be constant") as string,
  });
});

test("describes how a crash blocks two-phase commit, which is live without crashes", () => {
  const source = sourceOf("transactions/two-phase-commit-blocking");
  const fields = boundsFields(source);
  const check = (query: string) =>
    unwrap(worker.checkModel(withBounds(source, fields, readValues(fields, query)), 1e6, () => undefined));
  const { steps, counterexample } = check("");
  expect(steps.filter(({ action }) => action === "crashes")).toHaveLength(1);
  expect(counterexample).toContain(`at: ${steps.at(-1)!.atUs / 1_000}ms`);
  expect(check("maxCrashes=0").counterexample).toBeUndefined();
  expect(modelCheckCommand(source, fields, readValues(fields, "maxCrashes=0&task=count"))).toBe(
    "npx lightcone model-check transactions/two-phase-commit-blocking --set modelCheck.maxCrashes=0 --count-interleavings",
  );
}, 600_000);

test.each(
  shownEntries
    .filter(({ experiments }) => experiments?.includes("model-check") === true)
    .map(({ name }) => name),
)("model checks %s with the initial form", (name) => {
  const source = sourceOf(name);
  const fields = boundsFields(source);
  const { result } = unwrap(
    worker.checkModel(withBounds(source, fields, readValues(fields, "")), 300, () => undefined),
  );
  expect(result.properties).not.toEqual([]);
});
