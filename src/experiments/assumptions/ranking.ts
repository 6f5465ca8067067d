/**
 * Ranks the assumptions of a scenario by how much their alternatives change its capacity and its recovery threshold.
 *
 * Each alternative is first tried alone. Some matter only together, such as a concurrency limit and the retries that
 * overload it. So those without an effect are then added to the most important alternative, and finally to all others.
 */
import { formatList, formatNumber, formatTime, ln, sum } from "../../base/index.ts";
import { formatFlowYaml, NO_EFFECT, type Assumption } from "../../scenario/index.ts";
import type { Experiment, ExperimentProgress } from "../experiment.ts";
import {
  loadFactorOf,
  MAX_CAPACITY,
  MAX_STEP,
  MIN_STEP,
  STALL_US,
  stallOf,
  type AssumptionJob,
  type AssumptionOutput,
  type Prediction,
  type RankingPlan,
  type PredictionJob,
} from "./predict.ts";

export interface RankedAssumptions {
  /** The effect of each assumption for which it is known, by its setting, largest first. Some are `NO_EFFECT`. */
  readonly effects: ReadonlyMap<string, string>;
  /** The entries of `effects` that are not `NO_EFFECT`. */
  readonly important: readonly (readonly [setting: string, effect: string])[];
  /** Sentences on the predictions with the assumed values, and on their range with the alternatives. */
  readonly predictions: readonly string[];
  /** The scenario's load and the predicted limits, for a figure. */
  readonly loads: readonly PredictedLoad[];
  /** The `faults` and the `--vary` argument of a precise search for the recovery threshold. Absent without a single rate to vary. */
  readonly search: { readonly faults: string; readonly vary: string } | undefined;
}

/** A load as a multiple of the scenario's. `low` and `high` are its extremes with the alternatives. */
export interface PredictedLoad {
  readonly label: string;
  readonly text: string;
  readonly factor: number;
  readonly low: number;
  readonly high: number;
}

/** Smaller changes are within the precision of the predictions. */
const [MIN_CAPACITY_RATIO, MIN_STEPS] = [1.1, 2];

/** Progress estimates assume this many assumptions until the scenario has been read. */
const TYPICAL_ASSUMPTIONS = 8;

interface Effect {
  readonly size: number;
  readonly text: string;
}

export class AssumptionRanking implements Experiment<AssumptionJob, AssumptionOutput> {
  #plan: RankingPlan = { assumptions: [], rates: [], stalled: undefined, omitted: [] };
  readonly #effects = new Map<Assumption, Effect>();
  readonly #rounds = this.#search();
  #round = this.#rounds.next();
  #runs = 0;

  get progress(): ExperimentProgress {
    return {
      runs: this.#runs,
      expected:
        5 +
        3 * (this.#runs === 0 ? TYPICAL_ASSUMPTIONS : this.#plan.assumptions.length) -
        2 * this.#effects.size,
    };
  }

  next(): readonly AssumptionJob[] {
    return this.#round.done === true ? [] : this.#round.value;
  }

  take(results: readonly AssumptionOutput[]): void {
    if (results.length < this.next().length) return;
    this.#runs += results.length;
    do this.#round = this.#rounds.next(results);
    while (this.#round.done !== true && this.#round.value.length === 0);
  }

  /** Undefined until all jobs have finished. */
  get result(): RankedAssumptions | undefined {
    return this.#round.done === true ? this.#round.value : undefined;
  }

  *#search(): Generator<AssumptionJob[], RankedAssumptions, readonly AssumptionOutput[]> {
    this.#plan = (yield ["plan"])[0] as RankingPlan;
    const { assumptions: all, rates, stalled } = this.#plan;
    const jobOf = (changed: readonly Assumption[], like?: Prediction): PredictionJob => ({
      set: changed.map(({ setting, alternative }) => [setting, formatFlowYaml(alternative)]),
      stalled,
      expectedStep: like?.step,
    });
    const withoutEffect = (): Assumption[] => all.filter((one) => !this.#effects.has(one));
    const [assumed, changed] = (yield [jobOf([]), jobOf(all)]) as [Prediction, Prediction];
    const alone = (yield all.map((one) => jobOf([one], assumed))) as readonly Prediction[];
    for (const [at, one] of all.entries()) this.#compare(one, assumed, alone[at]!, "");
    const variants = [assumed, changed, ...alone];
    const [top] = this.#ranked();
    if (top !== undefined) {
      const [rest, withTop] = [withoutEffect(), alone[all.indexOf(top)]!];
      const pairs = (yield rest.map((one) => jobOf([top, one], withTop))) as readonly Prediction[];
      variants.push(...pairs);
      for (const [at, one] of rest.entries())
        this.#compare(
          one,
          withTop,
          pairs[at]!,
          `and if \`${top.setting}\` is ${formatFlowYaml(top.alternative)}, `,
        );
    }
    const rest = withoutEffect();
    const others = (yield rest.map((one) =>
      jobOf(
        all.filter((other) => other !== one),
        changed,
      ),
    )) as readonly Prediction[];
    for (const [at, one] of rest.entries())
      this.#compare(one, others[at]!, changed, "and with all other alternatives, ");
    // Alternatives can cancel out, so the range needs those that lower the predictions together, and those that raise them.
    const extremes = [1, -1].map((sign) =>
      all.filter((_, at) => {
        const { step = 0, capacity } = alone[at]!;
        return sign * (step - (assumed.step ?? 0) || capacity - assumed.capacity) <= 0;
      }),
    );
    variants.push(
      ...others,
      ...((yield extremes.map((some) => jobOf(some, assumed))) as readonly Prediction[]),
    );
    const knowsRecovery = (assumed.step ?? -Infinity) >= MIN_STEP;
    const range = [-5, 5].map((steps) =>
      this.#formatLoad(loadFactorOf((assumed.step ?? 0) + steps)).replaceAll(",", ""),
    );
    const important = this.#ranked().map((one) => [one.setting, this.#effects.get(one)!.text] as const);
    return {
      important,
      effects: new Map([
        ...important,
        // If no variant has a capacity within the searched range, any setting can decide it.
        ...(knowsRecovery && variants.some(({ capacity }) => capacity < MAX_CAPACITY)
          ? withoutEffect().map(({ setting }) => [setting, NO_EFFECT] as const)
          : []),
      ]),
      predictions: this.#describe(assumed, variants, knowsRecovery),
      loads: this.#loadsOf(variants, knowsRecovery),
      search:
        knowsRecovery && assumed.step !== MAX_STEP && rates.length === 1
          ? { faults: stallOf(stalled!), vary: `${rates[0]![0]}=${range.join("..")}` }
          : undefined,
    };
  }

  #ranked(): Assumption[] {
    return [...this.#effects].sort(([, a], [, b]) => b.size - a.size).map(([one]) => one);
  }

  /** @param variants - The first has the assumed values. */
  #loadsOf(variants: readonly Prediction[], knowsRecovery: boolean): PredictedLoad[] {
    const loadOf = (label: string, text: string, factors: readonly number[]): PredictedLoad => ({
      label,
      text,
      factor: factors[0]!,
      low: Math.min(...factors),
      high: Math.max(...factors),
    });
    const [assumed] = variants as [Prediction];
    return this.#plan.rates.length === 0
      ? []
      : [
          loadOf("Load", this.#formatLoad(1), [1]),
          ...(knowsRecovery
            ? [loadOf("Recovery threshold", this.#thresholdOf(assumed), variants.map(thresholdFactorOf))]
            : []),
          loadOf(
            "Capacity",
            this.#capacityOf(assumed),
            variants.map(({ capacity }) => capacity),
          ),
        ];
  }

  #describe(assumed: Prediction, variants: readonly Prediction[], knowsRecovery: boolean): string[] {
    const describe = (one: Prediction): string =>
      `the capacity is ${this.#capacityOf(one)}${knowsRecovery ? `, and the recovery threshold is ${this.#thresholdOf(one)}` : ""}`;
    const scope =
      this.#plan.stalled === undefined
        ? "The search for the recovery threshold was skipped, because this load needs runs that would take too long."
        : knowsRecovery
          ? `The recovery threshold is the highest load at which most runs recover from a ${formatTime(STALL_US)} stall of the service "${this.#plan.stalled}". This quick search can be off by 10 to 20%.`
          : `The recovery threshold is unknown: no load gave a healthy run after a stall of ${this.#plan.stalled}.`;
    const rangeOf = (noun: string, key: keyof Prediction, format: (one: Prediction) => string): string[] => {
      const sorted = variants.toSorted((a, b) => (a[key] ?? 0) - (b[key] ?? 0)).map(format);
      return sorted[0] === sorted.at(-1) ? [] : [`a ${noun} from ${sorted[0]} to ${sorted.at(-1)}`];
    };
    const ranges = [
      ...rangeOf("capacity", "capacity", (one) => this.#capacityOf(one)),
      ...(knowsRecovery ? rangeOf("recovery threshold", "step", (one) => this.#thresholdOf(one)) : []),
    ];
    return [
      `As imported, ${describe(assumed)}.`,
      ...(this.#plan.rates.length === 0
        ? []
        : [
            knowsRecovery && loadFactorOf(assumed.step! + MIN_STEPS) < 1
              ? `The scenario's load of ${this.#formatLoad(1)} is above that threshold, so a short stall can cause a lasting outage.`
              : knowsRecovery && loadFactorOf(assumed.step! - MIN_STEPS) <= 1 && assumed.step !== MAX_STEP
                ? `The scenario's load of ${this.#formatLoad(1)} is too close to that threshold to tell whether it recovers.`
                : `The scenario's load is ${this.#formatLoad(1)}.`,
          ]),
      ...(ranges.length === 0
        ? []
        : [
            `The alternatives that were tried, alone or combined, give ${ranges.join(" and ")}. The evidence allows other values too.`,
          ]),
      scope,
      ...(knowsRecovery
        ? [
            `The search stops at the estimated capacity, or at ${Math.round(loadFactorOf(MAX_STEP))} times the load.`,
          ]
        : []),
      ...(this.#plan.omitted.length === 0
        ? []
        : [`The estimated capacity omits ${formatList(this.#plan.omitted)}.`]),
      ...(this.#plan.rates.length > 1
        ? ["Each load is the total of all client groups, in their recorded proportions."]
        : []),
    ];
  }

  /** Records the effect of an assumption, if the predictions without and with its alternative differ. */
  #compare(assumption: Assumption, from: Prediction, to: Prediction, condition: string): void {
    const capacity = Math.abs(ln(from.capacity / to.capacity));
    const steps = Math.abs((from.step ?? 0) - (to.step ?? 0));
    const changes = [
      capacity >= ln(MIN_CAPACITY_RATIO) &&
        `the capacity goes from ${this.#capacityOf(from)} to ${this.#capacityOf(to)}`,
      steps >= MIN_STEPS &&
        `the recovery threshold goes from ${this.#thresholdOf(from)} to ${this.#thresholdOf(to)}`,
    ].filter((change) => change !== false);
    if (changes.length > 0)
      this.#effects.set(assumption, {
        size: Math.max(capacity, ln(loadFactorOf(steps))),
        text: condition + changes.join(", and "),
      });
  }

  #formatLoad(factor: number): string {
    return `${formatNumber(Number((factor * sum(this.#plan.rates.map(([, rate]) => rate))).toPrecision(2)))}/s`;
  }

  #capacityOf({ capacity }: Prediction): string {
    return `${capacity >= MAX_CAPACITY ? "over " : ""}${this.#formatLoad(capacity)}`;
  }

  #thresholdOf(prediction: Prediction): string {
    const { step = 0 } = prediction;
    const relation = step < MIN_STEP ? "under" : step === MAX_STEP ? "over" : "about";
    return `${relation} ${this.#formatLoad(thresholdFactorOf(prediction))}`;
  }
}

/** Returns the middle of the step in which the recovery threshold lies, or the end of the searched range. */
function thresholdFactorOf({ step = 0, capacity }: Prediction): number {
  if (step < MIN_STEP || step === MAX_STEP) return loadFactorOf(Math.max(MIN_STEP, step));
  return Math.min(capacity, loadFactorOf(step + 0.5));
}
