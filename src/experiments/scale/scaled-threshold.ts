import { err, formatPercent, ok, type InputError, type Result } from "../../base/index.ts";
import {
  clientGroupsOf,
  findParam,
  failureUnitsOf,
  fleetsOf,
  formatPath,
  rarestEvents,
  requestCountKey,
  type Scenario,
} from "../../scenario/index.ts";
import type { Experiment } from "../experiment.ts";
import { parseCombination, type SweepJob, type SweepRow, type SweepSource } from "../sweep/sweep.ts";
import { isSatisfied } from "../threshold/condition.ts";
import { rangeValue, roundStep, type ValueRange } from "../threshold/range.ts";
import {
  DEFAULT_THRESHOLD_PROBABILITY,
  type ThresholdArguments,
  type ThresholdPlan,
} from "../threshold/threshold-plan.ts";
import { ThresholdSearch, type ThresholdResult } from "../threshold/threshold-search.ts";
import type { Trials } from "../threshold/trials.ts";
import { Confirmation, type Prediction } from "./confirmation.ts";
import {
  chooseScales,
  describeScale,
  formatScale,
  MAX_SCALE,
  parseScale,
  sizeError,
  type Scale,
  type ScalePair,
  type ScaleRequest,
} from "./scales.ts";

/** A threshold that was found with scaled runs. All values are full-size figures, and `low` and `high` include the error. */
export interface ScaledThresholdResult extends ThresholdResult {
  readonly scaled: {
    /** The search at each scale. `trials` and `point` of the whole result are those of the last one. */
    readonly searches: readonly (Pick<ThresholdResult, "kind" | "point" | "low" | "high" | "runs"> & {
      readonly scale: Scale;
    })[];
    /**
     * Set if the condition counts events that are too rare for the scaled runs to see: the smallest scale at which they
     * are not, at most 1. The kind is then `undecided`.
     */
    readonly requiredScale?: number;
    /** The estimated error of `point`, relative to it. Absent unless both searches found the threshold in the range. */
    readonly error?: number;
    /** The full-size runs, if they were requested and there is a result to confirm. */
    readonly confirmation?: {
      /** Whether the runs at each value clearly favor the predicted outcome. Undefined if they are inconclusive. */
      readonly isConfirmed: boolean | undefined;
      readonly trials: readonly Trials[];
    };
  };
}

export interface ThresholdScales {
  /**
   * The most requests of a full-size run that count as independent trials. If a replica can stall, a scaled fleet must be
   * so large that one stalled replica does not decide the condition.
   */
  readonly maxTrials?: number;
  readonly scales: ScalePair;
  /** Whether the varied parameter is a number of closed-loop clients, which each scaled run rounds. */
  readonly variesClients: boolean;
  /** The condition of the search, unless it is a boolean metric. */
  readonly claim: Scenario["claims"][number] | undefined;
}

/** A scaled run must be able to see this many of the events, such as failures, that the condition counts. */
const MIN_EVENTS = 10;
/** A suggested scale exceeds the required one by this factor, because the number of requests varies between runs. */
const SCALE_MARGIN = 1.2;
/** If the varied parameter is not the load, the effect of rounding is unknown, so it must be negligible. */
const NEGLIGIBLE_ROUNDING = 0.002;
/** Failures come in clusters, so the requests of one member of a fleet count as at most this many trials. */
const MAX_REQUESTS_PER_UNIT = 250;
/** The range of the second search is the interval of the first, widened by this fraction on each side. */
const MARGIN = 0.1;
/**
 * The transition from passing to failing sharpens as a fleet grows, and its midpoint can move by about this fraction of
 * the decrease in width. If the transition is wide, the noise of the two searches can hide that shift. The
 * fraction is empirical: it covers the shifts of the fleets with a load spike in bench/models/fleets.ts.
 */
const SHIFT_PER_WIDTH = 0.5;
/** The usual number of full-size runs in a confirmation. */
const CONFIRMATION_RUNS = 6;

/**
 * Creates a threshold search, which is scaled if `scale` is set.
 *
 * @returns The errors of `planThresholdScales`.
 */
export function createThresholdSearch(
  source: SweepSource,
  plan: ThresholdPlan,
  { scale, confirm }: Pick<ThresholdArguments, "scale" | "confirm">,
): Result<ThresholdSearch | ScaledThresholdSearch, readonly InputError[]> {
  if (scale === undefined) return ok(new ThresholdSearch(plan));
  const scales = planThresholdScales(source, plan, parseScale(scale)!);
  return scales.ok ? ok(new ScaledThresholdSearch(plan, scales.value, confirm)) : scales;
}

/** Chooses the scales of a threshold search. Returns errors that name each part of the scenario that does not scale. */
export function planThresholdScales(
  source: SweepSource,
  { parameter, range, probability }: Pick<ThresholdPlan, "parameter" | "range" | "probability">,
  request: ScaleRequest,
): Result<ThresholdScales, readonly InputError[]> {
  const fail = (file: string, problem: string): Result<never, InputError[]> =>
    err([{ file, line: 0, column: 0, problem }]);
  if (probability !== DEFAULT_THRESHOLD_PROBABILITY)
    return fail(
      "--probability",
      "a small fleet is noisier, so a scaled search finds only the median threshold",
    );
  const [first, last] = [range.low, range.high].map((value) =>
    parseCombination(source, [[parameter, rangeValue(range, value)]]),
  );
  if (!first!.ok) return first!;
  if (!last!.ok) return last!;
  const [fleets, atEnd] = [fleetsOf(first!.value), fleetsOf(last!.value)];
  if (!fleets.ok) return fleets;
  if (!atEnd.ok) return atEnd;
  const varied = fleets.value.find(({ size }, index) => size !== atEnd.value[index]?.size);
  const constant = fleets.value.filter((fleet) => fleet !== varied);
  const isLoad = variesWholeLoad(first!.value, parameter);
  if (varied !== undefined && (varied.concurrency !== undefined || !isLoad))
    return fail(
      "--vary",
      `a scaled search cannot vary the size of ${varied.name}, because rounding would hide the threshold. Vary the load instead`,
    );
  const scales = chooseScales(constant, request, isLoad ? undefined : NEGLIGIBLE_ROUNDING);
  const { claims } = first!.value;
  return scales.ok
    ? ok({
        scales: scales.value,
        variesClients: varied !== undefined,
        claim: claims[0],
        maxTrials:
          failureUnitsOf(fleets.value) *
          (fleets.value.some(({ canStall }) => canStall) ? MIN_EVENTS : MAX_REQUESTS_PER_UNIT),
      })
    : scales;
}

/** Returns whether the parameter is the rate of the only client group, or its number of closed-loop clients. */
function variesWholeLoad({ document, params }: Scenario, parameter: string): boolean {
  const [group, ...others] = clientGroupsOf(document);
  if (group === undefined || others.length > 0) return false;
  const path = findParam(params, parameter)?.path ?? parameter;
  const keys = "rate" in group.workload ? ["rate"] : ["count", "clients"];
  return keys.some((key) => formatPath([...group.path, key]) === path);
}

/**
 * Finds a median threshold at two scales and reports that of the larger one. Its error is the sum of the confidence
 * interval, the effect of the size (`sizeError`) and the rounding of fleet sizes.
 *
 * With `confirms`, full-size runs then test both ends of the resulting interval.
 */
export class ScaledThresholdSearch implements Experiment {
  readonly #plan: ThresholdPlan;
  readonly #scaling: ThresholdScales;
  readonly #scales: ScalePair;
  readonly #confirms: boolean;
  readonly #smaller: ThresholdSearch;
  #larger: ThresholdSearch | undefined;
  #isNarrowed = false;
  #requiredScale: number | undefined;
  #runs = 0;
  #hasSearched = false;
  #confirmation: Confirmation | undefined;

  constructor(plan: ThresholdPlan, scaling: ThresholdScales, confirms = false) {
    this.#plan = plan;
    this.#scaling = scaling;
    this.#scales = scaling.scales;
    this.#confirms = confirms;
    this.#smaller = this.#search(plan.range, Math.ceil(plan.maxRuns / 2));
  }

  get progress(): Experiment["progress"] {
    const { runs, expected } = (this.#larger ?? this.#smaller).progress;
    const searching = expected - runs + (this.#larger === undefined ? expected / 2 : 0);
    const remaining = this.#hasSearched
      ? (this.#confirmation?.next().length ?? 0)
      : Math.ceil(searching) + (this.#confirms ? CONFIRMATION_RUNS : 0);
    return { runs: this.#runs, expected: this.#runs + remaining };
  }

  next(): SweepJob[] {
    if (this.#requiredScale !== undefined) return [];
    if (this.#hasSearched)
      return (this.#confirmation?.next() ?? []).map((at, index) => ({
        index,
        seed: this.#seedOf(index),
        set: [[this.#plan.parameter, rangeValue(this.#plan.range, at)]],
        isSearch: true,
      }));
    const { size } = this.#scales[this.#larger === undefined ? 0 : 1];
    const jobs = (this.#larger ?? this.#smaller).next();
    if (jobs.length > 0)
      return jobs.map((job) => ({ ...job, seed: this.#seedOf(job.index), scale: { size } }));
    const range = this.#nextRange();
    const remaining = this.#plan.maxRuns - this.#runs;
    if (range !== undefined && remaining > 0) {
      this.#isNarrowed = range !== this.#plan.range;
      this.#larger = this.#search(range, remaining);
      return this.next();
    }
    const predictions = this.#confirms ? predictionsOf(this.result(), this.#plan) : [];
    this.#hasSearched = true;
    if (predictions.length > 0) this.#confirmation = new Confirmation(predictions);
    return this.next();
  }

  take(rows: readonly SweepRow[]): void {
    this.#runs += rows.length;
    const { claim, maxTrials = Infinity } = this.#scaling;
    if (claim !== undefined && this.#larger === undefined) {
      const { size } = this.#scales[0];
      const requestsIn = (metric: string): number =>
        // A run that stopped early has no count, or too low a count.
        Math.max(
          ...rows.map(
            (row) =>
              (row.exceededLimit === undefined ? row.metrics[requestCountKey(metric)] : undefined) ??
              Infinity,
          ),
        ) / size;
      const required =
        MIN_EVENTS / rarestEvents(claim.expression, (metric) => Math.min(requestsIn(metric), maxTrials));
      if (rows.length > 0 && required > size) this.#requiredScale = Math.min(required, 1);
    }
    if (this.#confirmation === undefined) (this.#larger ?? this.#smaller).take(rows);
    else this.#confirmation.take(rows.map((row) => isSatisfied(this.#plan.condition, row)));
  }

  /** Returns the current result. Until both searches agree, its kind is `undecided`. */
  result(): ScaledThresholdResult {
    const results = [this.#smaller.result(), ...(this.#larger === undefined ? [] : [this.#largerResult()])];
    const searches = results.map(({ kind, point, low, high, runs }, index) => ({
      scale: this.#scales[index]!,
      kind,
      runs,
      ...(point !== undefined && { point }),
      ...(low !== undefined && { low }),
      ...(high !== undefined && { high }),
    }));
    const [first, second] = [results[0]!, results[1]];
    const { point, low, high, ...common } = { ...results.at(-1)!, runs: this.#runs };
    const scaled = {
      searches,
      ...(this.#requiredScale !== undefined && { requiredScale: this.#requiredScale }),
      ...(this.#confirmation && { confirmation: this.#confirmation.result() }),
    };
    if (second?.kind !== first.kind || (first.kind === "found" && second.holds !== first.holds))
      return { ...common, kind: "undecided", isPrecise: false, scaled };
    // Without a threshold there is no error estimate, so the full-size threshold can still lie in the range.
    if (point === undefined)
      return scaled.confirmation?.isConfirmed === true || common.kind === "not-monotone"
        ? { ...common, scaled }
        : { ...common, kind: "undecided", isPrecise: false, scaled };
    if (low === undefined || high === undefined || first.low === undefined || first.high === undefined)
      return { ...common, point, isPrecise: false, scaled };
    const minSizeError = SHIFT_PER_WIDTH * this.#larger!.width! * (1 - Math.sqrt(this.#scales[1].size));
    const error =
      Math.max(point - low, high - point) +
      Math.max(sizeError(this.#scales, point - first.point!), minSizeError) +
      this.#scales[1].rounding * Math.abs(point) +
      (this.#scaling.variesClients ? 0.5 / this.#scales[1].size : 0);
    const floor = this.#plan.range.low < 0 ? -Infinity : 0;
    const interval = { low: Math.max(floor, point - error), high: point + error };
    return { ...common, point, ...interval, scaled: { ...scaled, error: error / Math.abs(point) } };
  }

  /** Returns the result at the larger scale. It is undecided if the range was narrowed and no threshold was found in it. */
  #largerResult(): ThresholdResult {
    const result = this.#larger!.result();
    const { point: _, low, high, ...common } = result;
    const isBounded = common.kind === "found" && low !== undefined && high !== undefined;
    return this.#isNarrowed && !isBounded ? { ...common, kind: "undecided" } : result;
  }

  #search(range: ValueRange, maxRuns: number): ThresholdSearch {
    return new ThresholdSearch({ ...this.#plan, range, maxRuns, isMedianOnly: true });
  }

  /** Gives each run its own seed, so that the two searches are independent. */
  #seedOf(index: number): string {
    return String(this.#runs + index + 1);
  }

  /** Returns the range of the next search at the larger scale, or undefined if none is needed. */
  #nextRange(): ValueRange | undefined {
    const { range, isInteger } = this.#plan;
    const { kind, low, high } = (this.#larger ?? this.#smaller).result();
    const isBounded = kind === "found" && low !== undefined && high !== undefined;
    if (this.#larger !== undefined) return this.#isNarrowed && !isBounded ? range : undefined;
    if (!isBounded) return kind === "undecided" ? undefined : range;
    const margin = MARGIN * Math.max(Math.abs(low), Math.abs(high));
    const step = Math.max(isInteger ? 1 : 0, roundStep(margin / 5));
    return {
      ...range,
      low: Math.max(range.low, Math.floor((low - margin) / step) * step),
      high: Math.min(range.high, Math.ceil((high + margin) / step) * step),
    };
  }
}

/** Returns the kind of both searches if the condition holds, or fails, over the whole range at both scales. */
export function uniformKindOf({
  searches: [first, second],
}: ScaledThresholdResult["scaled"]): "everywhere" | "nowhere" | undefined {
  const kind = second?.kind;
  return kind === first!.kind && (kind === "everywhere" || kind === "nowhere") ? kind : undefined;
}

/** Returns the two values at which full-size runs test a result, with the outcome that it predicts for each. */
function predictionsOf(
  { kind, holds, low, high, scaled }: ScaledThresholdResult,
  { range, isInteger }: ThresholdPlan,
): Prediction[] {
  const uniform = uniformKindOf(scaled);
  if (uniform !== undefined)
    return [range.low, range.high].map((at) => ({ at, holds: uniform === "everywhere" }));
  if (kind !== "found" || low === undefined || high === undefined) return [];
  // The scenario is known to be valid only within the range.
  const step = Math.max(isInteger ? 1 : 0, roundStep((high - low) / 20));
  const within = (value: number): number =>
    Math.min(range.high, Math.max(range.low, Number(value.toPrecision(12))));
  return [
    { at: within(Math.floor(low / step) * step), holds: holds === "up-to" },
    { at: within(Math.ceil(high / step) * step), holds: holds !== "up-to" },
  ];
}

/**
 * Describes how a scaled result was obtained and how far it can be trusted, in a few sentences.
 *
 * @param show - Formats a value of the varied parameter.
 */
export function describeScaling(
  { kind, scaled }: ScaledThresholdResult,
  show: (value: number) => string,
): string[] {
  const { searches, error, confirmation, requiredScale } = scaled;
  if (requiredScale !== undefined)
    return [
      `The condition depends on events that are too rare for a scaled run, which must see at least ${MIN_EVENTS} of them. Use a less strict condition, or ${SCALE_MARGIN * requiredScale > MAX_SCALE ? "full size" : `a scale of ${formatScale(SCALE_MARGIN * requiredScale)}`}.`,
    ];
  const findings = searches.map(
    (search) =>
      `${search.point === undefined ? KIND_TEXT[search.kind] : show(search.point)} at ${describeScale(search.scale)}`,
  );
  const [first, second] = searches;
  const advice =
    kind !== "undecided"
      ? undefined
      : uniformKindOf(scaled) !== undefined
        ? "Without a threshold at these scales, the error is unknown, and the full-size threshold can still lie in the range. Use a wider range, or confirm at full size."
        : second !== undefined && ![first!.kind, second.kind].includes("undecided")
          ? `The two scales disagree. Use a scale above ${formatScale(second.scale.size)}, or full size.`
          : first!.kind === "undecided"
            ? undefined
            : "The search at the larger scale needs more runs.";
  const trials = confirmation?.trials
    .filter(({ runs, undecided }) => runs + undecided > 0)
    .map(
      ({ at, passed, runs, undecided }) =>
        `in ${passed} of ${runs} runs at ${show(at)}${undecided === 0 ? "" : ` (${undecided} more undecided)`}`,
    );
  const status = {
    true: "Confirmed",
    false: "Contradicted",
    undefined: "Neither confirmed nor contradicted",
  } as const;
  return [
    `Scaled result, in full-size figures: ${findings.join(", and ")}.`,
    ...(advice === undefined ? [] : [advice]),
    ...(error === undefined
      ? kind === "found"
        ? [
            "The error is unknown, because the runs bound the threshold on only one side. Use more runs or a wider range.",
          ]
        : []
      : [
          `Estimated error: ±${formatPercent(error, 1, Math.ceil)}, from the confidence interval, the difference between the scales, and rounding.`,
        ]),
    ...(confirmation === undefined
      ? []
      : [
          `${status[`${confirmation.isConfirmed}`]} at full size: ${trials!.length === 0 ? "no run finished" : `the condition held ${trials!.join(", and ")}`}.`,
        ]),
  ];
}

const KIND_TEXT: Readonly<Record<ThresholdResult["kind"], string>> = {
  found: "a threshold",
  everywhere: "holds throughout",
  nowhere: "fails throughout",
  "not-monotone": "more than one threshold",
  undecided: "inconclusive",
};
