/** Predicts the capacity and the recovery threshold of one variant of a scenario. */
import { formatDuration, ok, pow, sum, err, type InputError, type Result } from "../../base/index.ts";
import {
  callsBetween,
  clientGroupsOf,
  openAssumptions,
  type Assumption,
  estimateCapacity,
  formatFlowYaml,
  formatPath,
  type Scenario,
} from "../../scenario/index.ts";
import { RECOVERED_CONDITION } from "../load-search.ts";
import { JobRunner, parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { conditionSettings, isSatisfied } from "../threshold/condition.ts";

/** The first job reads the scenario, so that the caller need not load its programs. */
export type AssumptionJob = "plan" | PredictionJob;
export type AssumptionOutput = RankingPlan | Prediction;

export interface RankingPlan {
  readonly assumptions: readonly Assumption[];
  /** The constant rate of each client group that has one, in requests per second. */
  readonly rates: readonly (readonly [path: string, perSecond: number])[];
  /** The service to stall. Undefined if the search for recovery thresholds would take too long. */
  readonly stalled: string | undefined;
  /** The settings that the capacity estimate does not account for. */
  readonly omitted: readonly string[];
}

export interface PredictionJob {
  readonly set: SweepSet;
  /** The service that is stalled. Without one, the recovery threshold is not searched. */
  readonly stalled: string | undefined;
  /** The step of a similar variant. It is kept if the result is within one step of it. */
  readonly expectedStep?: number | undefined;
}

export interface Prediction {
  /** The load at which the first resource is saturated, as a multiple of the scenario's. At most `MAX_CAPACITY`. */
  readonly capacity: number;
  /** The highest load at which most runs recover is `loadFactorOf(step)`. `MIN_STEP - 1` if none does. */
  readonly step: number | undefined;
}

export const MAX_CAPACITY = 100;
/** The search tries loads from 1/8 to 8 times the scenario's, in steps of 9%. */
export const [MIN_STEP, MAX_STEP] = [-24, 24];
export const loadFactorOf = (step: number): number => pow(2, step / 8);

export const STALL_US = 3e6;
const RUN_US = 50e6;
/** A run without a verdict is repeated, with this many times as much time before and after the stall. */
const LONGER = 5;
const SEEDS = ["1", "2", "3"];

export const stallOf = (service: string, stretch = 1): string =>
  formatFlowYaml([{ at: `${10 * stretch}s`, pause: service, for: formatDuration(STALL_US) }]);

/** The recovery threshold is searched only if that takes about this many simulated calls, or fewer. */
const MAX_CALLS = 3e7;
const RUNS_PER_VARIANT = 7;
/** It is not searched either if a run at the highest load would have fewer requests. The stall would hardly meet any. */
const MIN_RUN_REQUESTS = 30;

export function runAssumptionJob(
  source: SweepSource,
  job: AssumptionJob,
): Result<AssumptionOutput, readonly InputError[]> {
  if (job !== "plan") return predict(source, job);
  const parsed = parseVariant(source, []);
  if (!parsed.ok) return parsed;
  const scenario = parsed.value;
  // An effect that is already stated needs no runs.
  const assumptions = openAssumptions(scenario).filter(({ effect }) => effect === undefined);
  const { resources, omitted } = estimateCapacity(scenario);
  const callsPerRun = (sum(resources.map(({ load }) => load[1])) * RUN_US) / 1e6;
  const isTooLong = callsPerRun * RUNS_PER_VARIANT * (2 + 3 * assumptions.length) > MAX_CALLS;
  const rates = ratesOf(scenario);
  const topRate = sum(rates.map(([, rate]) => rate)) * Math.min(capacityOf(scenario), loadFactorOf(MAX_STEP));
  const isTooSparse = rates.length > 0 && (topRate * RUN_US) / 1e6 < MIN_RUN_REQUESTS;
  return ok({
    assumptions,
    rates,
    omitted: [
      ...omitted,
      ...new Set(
        resources.flatMap(({ system, includesWaiting, utilization }) =>
          includesWaiting === true && (utilization?.[0] ?? 0) > 1 / MAX_CAPACITY
            ? `the time that ${system} holds slots while its calls queue (so the real capacity can be lower)`
            : [],
        ),
      ),
    ],
    stalled: isTooLong || isTooSparse ? undefined : busiestCallee(scenario),
  });
}

/** Returns the service with the highest utilization, preferring those that other services call. */
function busiestCallee(scenario: Scenario): string | undefined {
  const systems = new Set(Object.keys(scenario.document.services ?? {}));
  const callees = new Set(
    callsBetween(scenario.document)
      .filter(({ from }) => systems.has(from))
      .map(({ to }) => to),
  );
  const ranked = estimateCapacity(scenario)
    .resources.filter(({ resource }) => resource === "concurrency")
    .sort((a, b) => (b.utilization?.[0] ?? 0) - (a.utilization?.[0] ?? 0));
  const isLimited = (ranked[0]?.utilization?.[0] ?? 0) > 1 / MAX_CAPACITY;
  return ((!isLimited && ranked.find(({ system }) => callees.has(system))) || ranked[0])?.system;
}

function ratesOf({ document }: Scenario): [path: string, perSecond: number][] {
  return clientGroupsOf(document).flatMap(({ path, workload }): [string, number][] =>
    "rate" in workload && typeof workload.rate === "number"
      ? [[formatPath([...path, "rate"]), workload.rate * 1e6]]
      : [],
  );
}

/** See `Prediction.capacity`. */
function capacityOf(scenario: Scenario): number {
  const { resources } = estimateCapacity(scenario);
  return (
    1 / resources.reduce((most, { utilization }) => Math.max(most, utilization?.[0] ?? 0), 1 / MAX_CAPACITY)
  );
}

function predict(
  source: SweepSource,
  { set, stalled, expectedStep }: PredictionJob,
): Result<Prediction, readonly InputError[]> {
  const scenario = parseVariant(source, set);
  if (!scenario.ok) return scenario;
  const capacity = capacityOf(scenario.value);
  if (stalled === undefined) return ok({ capacity, step: undefined });
  const runner = new JobRunner();
  let errors: readonly InputError[] | undefined;
  const verdictOf = (seed: string, rates: SweepSet, stretch: number): boolean | undefined => {
    const all: SweepSet = [
      ...set,
      ...conditionSettings(RECOVERED_CONDITION),
      ["faults", stallOf(stalled, stretch)],
      ["run.until", formatDuration(stretch * RUN_US)],
      ...rates,
    ];
    const row = runner.run(source, { index: 0, seed, set: all, isSearch: true });
    if (!row.ok) errors = row.error;
    return row.ok && isSatisfied(RECOVERED_CONDITION, row.value);
  };
  const recovers = (step: number): boolean => {
    if (step < MIN_STEP) return true;
    if (step > MAX_STEP || loadFactorOf(step) >= capacity) return false;
    const rates = ratesOf(scenario.value).map(
      ([path, rate]) => [path, `${(rate * loadFactorOf(step)).toPrecision(4)}/s`] as const,
    );
    const votes = [0, 0];
    for (const seed of SEEDS) {
      const hasRecovered = verdictOf(seed, rates, 1) ?? verdictOf(seed, rates, LONGER) ?? false;
      if (2 * ++votes[Number(hasRecovered)]! > SEEDS.length) return hasRecovered;
    }
    return false;
  };
  let [low, high] = [MIN_STEP - 1, MAX_STEP + 1];
  if (expectedStep !== undefined) {
    // Near the threshold, a lower load can fail where a higher one recovers. So two adjacent steps must disagree with
    // the similar variant, and a variant whose runs are the same as its runs always keeps the step.
    if (!recovers(expectedStep - 1) && !recovers(expectedStep)) high = expectedStep - 1;
    else if (recovers(expectedStep + 2) && recovers(expectedStep + 1)) low = expectedStep + 2;
    else [low, high] = [expectedStep, expectedStep + 1];
  }
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (recovers(middle)) low = middle;
    else high = middle;
  }
  return errors === undefined ? ok({ capacity, step: low }) : err(errors);
}
