/** Runs a scenario with each mitigation and the same seeds (common random numbers), and ranks the results. */
import { formatAvailability, formatList, formatNumber, formatTime, mean, sum } from "../../base/index.ts";
import { HEALTHY_AVAILABILITY, type Diagnosis } from "../../scenario/index.ts";
import { CONFIDENCE, type Experiment, type ExperimentProgress } from "../experiment.ts";
import { proportionDifferenceInterval, proportionInterval } from "../statistics/confidence-intervals.ts";
import {
  clampInterval,
  createTally,
  differenceInterval,
  sampleMean,
  type SampleMean,
} from "../statistics/sample-mean.ts";
import type { MitigationJob, MitigationOutput, MitigationPlan, MitigationRun } from "./jobs.ts";
import type { Mitigation, SkippedMitigation } from "./mitigation.ts";

export const DEFAULT_MITIGATION_SEEDS = 10;

/** A mean over the seeds at each time, in requests per second, with its confidence interval. */
interface MeanSeries {
  readonly values: readonly number[];
  readonly low: readonly number[];
  readonly high: readonly number[];
}

export interface MitigationOutcome extends Mitigation {
  /** The number of runs, without those that exceeded `run.limits`. */
  readonly runs: number;
  /**
   * The number of runs that recovered, and of those that were too short to tell, with the confidence interval of the
   * recovered fraction. Its upper bound allows for the inconclusive runs to recover. Absent if the scenario has no fault.
   */
  readonly recovered?: {
    readonly count: number;
    readonly inconclusive: number;
    readonly low: number;
    readonly high: number;
  };
  /** The mean over the runs that recovered. */
  readonly recoveryTimeUs?: SampleMean;
  /** If some run did not recover, the shortest time for which such a run was observed after its last fault. */
  readonly notWithinUs?: number;
  /** With several faults, the time from which `notWithinUs` counts. A time to recovery can count from an earlier fault. */
  readonly lastFaultUs?: number;
  /** The fraction of requests that succeeded. */
  readonly availability?: SampleMean;
  /** Set if the availability is significantly lower than the baseline's, seed by seed. */
  readonly failsMore?: true;
  /**
   * Set if its gain in availability may vanish in a longer run: most of it is due to requests that succeed after the end,
   * requests are still piling up, or the run ends about as degraded as the baseline. Longer runs decide this if there are any. The headline ignores the gain.
   */
  readonly isPostponed?: true;
  /** Set with `isPostponed` if no longer runs have tested it, because they have yet to finish or exceeded `run.limits`. */
  readonly isUntested?: true;
  /** The number of longer runs, and of those in which the gain faded. Absent if there were none. */
  readonly longerRuns?: { readonly count: number; readonly faded: number };
  /** The mean latency of the requests that succeeded, in microseconds. */
  readonly latencyUs?: SampleMean;
  /** The fraction of the successes whose response was degraded. Absent if none was. */
  readonly degraded?: SampleMean;
  /** Set if some requests never completed. They count as failed. */
  readonly hasUnfinished?: true;
  /** See `LoadOverTime.backlog`. */
  readonly backlog?: SampleMean;
  /** See `LoadOverTime.discarded`. Absent if no run discarded a message. */
  readonly discarded?: SampleMean;
  readonly goodput: MeanSeries;
  readonly offered: MeanSeries;
}

export interface MitigationRanking {
  /** Such as "Load shedding recovers fastest". It names one winner only if its lead is significant. */
  readonly headline: string;
  /** The diagnosis from which the mitigations were derived. */
  readonly diagnosis?: Diagnosis;
  /** The number of seeds that every variant has finished. */
  readonly seeds: number;
  readonly confidence: number;
  /** The times of the values of `goodput` and `offered`. Each value covers the interval that ends at its time. */
  readonly timesUs: readonly number[];
  /** The service at which `offered` is measured, if the feedback loop adds load behind the clients. Otherwise, it covers the clients. */
  readonly offeredAt?: string;
  /** Absent until its first run has finished. */
  readonly baseline?: MitigationOutcome;
  /** Best first: by the fraction of runs that recovered, then by recovery time, whether a gain lasts, availability, backlog, degraded responses and latency. */
  readonly mitigations: readonly MitigationOutcome[];
  readonly skipped: readonly SkippedMitigation[];
}

export interface MitigationOptions {
  /** Every variant runs with the seeds 1 to `seeds`. */
  readonly seeds: number;
  readonly confidence?: number | undefined;
  /** The seed of the run that is diagnosed. Default: the scenario's. */
  readonly diagnosedSeed?: string | undefined;
  /** The variants to compare. Default: the standard mitigations. */
  readonly plan?: MitigationPlan;
  /**
   * The time from which recovery is measured. Default: the end of the fault, which is not comparable if the variants
   * add faults or end them early.
   */
  readonly originUs?: number;
}

/**
 * The first round plans the comparison. Each further round runs every variant with one seed. The last rounds use longer
 * runs to test whether gains in availability last.
 */
export class MitigationComparison implements Experiment<MitigationJob, MitigationOutput> {
  readonly #options: MitigationOptions;
  #plan: MitigationPlan | undefined;
  /** The runs by seed, and then by variant. */
  readonly #rounds: (readonly MitigationRun[])[] = [];
  /** The longer runs by the index of their variant, and then by seed. */
  readonly #longer = new Map<number, readonly MitigationRun[]>();

  constructor(options: MitigationOptions) {
    this.#options = options;
    this.#plan = options.plan;
  }

  /** Undefined until the first round has finished. */
  get plan(): MitigationPlan | undefined {
    return this.#plan;
  }

  get progress(): ExperimentProgress {
    const variants = this.#plan?.variants.length ?? TYPICAL_VARIANTS;
    const longer = sum(Array.from(this.#longer.values(), ({ length }) => length));
    return {
      runs: (this.#plan === undefined ? 0 : 1) + variants * this.#rounds.length + longer,
      expected: 1 + variants * this.#options.seeds + longer + this.#pendingLongerRuns().length,
    };
  }

  /**
   * Returns the longer runs that are still needed: for the variants with a doubtful gain, for that with the highest gain,
   * and for the baseline. A gain that fades in only some of them, or unexpectedly, is tested with every seed.
   */
  #pendingLongerRuns(): { readonly index: number; readonly seed: string }[] {
    const { seeds } = this.#options;
    if (this.#rounds.length < seeds) return [];
    const [baseline, ...others] = this.#entries(this.#rounds);
    const gaining = others.filter((one) => gainOf(one, baseline!) > MAX_LOSS);
    const [leader] = gaining
      .filter(({ outcome }) => outcome.isPostponed !== true)
      .sort((a, b) => availabilityOf(b.outcome) - availabilityOf(a.outcome));
    const wanted = gaining
      .filter((one) => one.outcome.isPostponed === true || (one === leader && recoveredFraction(one) < 1))
      .map(({ index, outcome, isSuspected }) => {
        const { count = 0, faded = 0 } = outcome.longerRuns ?? {};
        const couldLead = leader === undefined || availabilityOf(outcome) >= availabilityOf(leader.outcome);
        const isOpen = couldLead && faded > 0 && (faded < count || isSuspected !== true);
        return { index, count: isOpen ? seeds : Math.min(LONGER_SEEDS, seeds) };
      });
    const most = Math.max(0, ...wanted.map(({ count }) => count));
    return [{ index: baseline!.index, count: most }, ...wanted].flatMap(({ index, count }) =>
      Array.from({ length: count }, (_, at) => ({ index, seed: String(at + 1) })).slice(
        this.#longer.get(index)?.length,
      ),
    );
  }

  /** Returns the baseline, followed by the mitigations in the order of the plan. */
  #entries(rounds: readonly (readonly MitigationRun[])[]): Entry[] {
    const { confidence = CONFIDENCE } = this.#options;
    const entries = (this.#plan?.variants ?? []).slice(0, rounds[0]!.length).map((variant, index): Entry => {
      const runs = rounds.map((round) => finished(weighted(round[index]!, round[0]!)));
      const outcome = {
        ...variant,
        ...summarize(
          runs.filter((run) => run !== undefined),
          confidence,
        ),
      };
      return { index, runs, longer: this.#longer.get(index)?.map(finished), outcome };
    });
    return entries.map((one) => markPostponed(markFailing(one, entries[0]!, confidence), entries[0]!));
  }

  next(): readonly MitigationJob[] {
    if (this.#plan === undefined) return [{ kind: "plan", seed: this.#options.diagnosedSeed }];
    const { variants, diagnosis } = this.#plan;
    if (this.#rounds.length < this.#options.seeds)
      return variants.map(({ set }) => ({
        kind: "run",
        set,
        seed: String(this.#rounds.length + 1),
        offeredAt: offeredAtOf(diagnosis),
      }));
    return this.#pendingLongerRuns().map(({ index, seed }) => ({
      kind: "run",
      set: variants[index]!.set,
      seed,
      stretch: STRETCH,
    }));
  }

  take(results: readonly MitigationOutput[]): void {
    const [first] = results;
    if (first?.kind === "plan") this.#plan = first;
    // An interrupted round is dropped, so that all variants cover the same seeds.
    if (first?.kind !== "run" || results.length !== this.next().length) return;
    const { originUs } = this.#options;
    const runs = (results as readonly MitigationRun[]).map((run) =>
      originUs === undefined ? run : measuredFrom(originUs, run),
    );
    if (this.#rounds.length < this.#options.seeds) this.#rounds.push(runs);
    else
      for (const [at, { index }] of this.#pendingLongerRuns().entries())
        this.#longer.set(index, [...(this.#longer.get(index) ?? []), runs[at]!]);
  }

  /** @param partial - The runs so far of the first seed, in job order. They are ranked until that seed has finished. */
  result(partial: readonly MitigationRun[] = []): MitigationRanking {
    const { confidence = CONFIDENCE } = this.#options;
    const { skipped = [], diagnosis } = this.#plan ?? {};
    const rounds = this.#rounds.length === 0 ? [partial] : this.#rounds;
    const timesUs = rounds.flat().find(({ hasStoppedEarly }) => !hasStoppedEarly)?.timesUs ?? [];
    const [baseline, ...others] = this.#entries(rounds);
    const ranked = others.sort(compareEntries);
    const offeredAt = offeredAtOf(diagnosis);
    return {
      headline:
        baseline !== undefined && this.#rounds.length > 0
          ? headlineOf(baseline, ranked, confidence)
          : this.#plan?.variants.length === 0
            ? "No client sends a steady load, so there is nothing to mitigate"
            : "No seed has finished yet",
      ...(diagnosis !== undefined && { diagnosis }),
      seeds: this.#rounds.length,
      confidence,
      timesUs,
      ...(offeredAt !== undefined && { offeredAt }),
      ...(baseline !== undefined && { baseline: baseline.outcome }),
      mitigations: ranked.map(({ outcome }) => outcome),
      skipped,
    };
  }
}

function measuredFrom(originUs: number, run: MitigationRun): MitigationRun {
  const { recovery } = run;
  if (recovery === undefined || recovery.kind === "inconclusive") return run;
  const elapsedUs = recovery.faultEndUs - originUs;
  const times =
    recovery.kind === "recovered"
      ? {
          recoveryTimeUs:
            (recovery.lastRecoveryUs ?? recovery.faultEndUs + recovery.recoveryTimeUs) - originUs,
        }
      : { withinUs: elapsedUs + recovery.withinUs };
  return { ...run, recovery: { ...recovery, ...times, faultEndUs: originUs, faults: 1 } };
}

function offeredAtOf(diagnosis: Diagnosis | undefined): string | undefined {
  const isInternal = ["service-retries", "redeliveries", "cache-misses"].includes(diagnosis?.loop ?? "");
  const { system, kind = "" } = diagnosis?.bottleneck ?? {};
  // Other kinds of systems do not count their arrivals.
  return isInternal && ["work", "cores"].includes(kind) ? system : undefined;
}

/** The number of variants that progress estimates assume until the plan is known. */
const TYPICAL_VARIANTS = 10;

/** The longer runs last this many times as long as the scenario, and use this many seeds unless chance may decide. */
const STRETCH = 4;
const LONGER_SEEDS = 2;

/** With fewer seeds, the intervals are too wide to report variants as tied. */
const MIN_TIE_SEEDS = 5;

/** The headline also names a variant whose availability exceeds that of the fastest by this much. */
const MIN_TRADE_OFF = 0.03;

/** By seed. Undefined for a run that stopped early. */
type Runs = readonly (MitigationRun | undefined)[];

const finished = (run: MitigationRun): MitigationRun | undefined => (run.hasStoppedEarly ? undefined : run);

/**
 * Weights the client groups as in the baseline. Closed-loop clients that send more requests would otherwise raise the
 * availability without preventing a failure.
 */
function weighted(run: MitigationRun, { groups }: MitigationRun): MitigationRun {
  const requests = sum(groups.map((one) => one.requests));
  if (groups.length < 2 || requests === 0) return run;
  const successes = groups.map((one, at) => one.requests * (run.groups[at]?.availability ?? 0));
  return { ...run, availability: sum(successes) / requests };
}

interface Entry {
  /** The position of the variant in the plan. */
  readonly index: number;
  readonly runs: Runs;
  readonly longer: Runs | undefined;
  readonly outcome: MitigationOutcome;
  /** Whether the runs of the scenario's own duration suggest that the gain does not last. */
  readonly isSuspected?: boolean;
  /** If the gain may not last, the availability of the baseline plus the gain of the longer runs in which it did. */
  readonly lasting?: number;
}

function summarize(
  runs: readonly MitigationRun[],
  confidence: number,
): Omit<MitigationOutcome, keyof Mitigation> {
  const meanOf = (values: readonly number[], max = Infinity): SampleMean | undefined =>
    clampInterval(sampleMean(createTally(values), confidence), 0, max);
  const seriesOf = (key: "goodput" | "offered"): MeanSeries => {
    const means = (runs[0]?.[key] ?? []).map((_, at) => meanOf(runs.map((run) => run[key][at]!))!);
    return {
      values: means.map(({ value }) => value),
      low: means.map(({ value, low = value }) => low),
      high: means.map(({ value, high = value }) => high),
    };
  };
  const verdicts = runs.flatMap(({ recovery }) => recovery ?? []);
  const timesUs = runs.flatMap((run) => recoveryTimeOf(run) ?? []);
  const withinUs = verdicts.flatMap((one) => (one.kind === "not-recovered" ? one.withinUs : []));
  const last = verdicts.find((one) => one.kind === "not-recovered" && one.faults > 1);
  const intervalOf = (count: number) => proportionInterval(count, runs.length, confidence)!;
  const recoveryTimeUs = meanOf(timesUs);
  const availability = meanOf(
    runs.flatMap((run) => run.availability ?? []),
    1,
  );
  const backlog = meanOf(runs.flatMap((run) => run.backlog ?? []));
  const latencyUs = meanOf(runs.flatMap((run) => run.latencyUs ?? []));
  const isDegraded = runs.some(({ degraded }) => degraded !== undefined);
  return {
    runs: runs.length,
    ...(verdicts.length > 0 && {
      recovered: {
        count: timesUs.length,
        inconclusive: runs.length - timesUs.length - withinUs.length,
        low: intervalOf(timesUs.length).low,
        high: intervalOf(runs.length - withinUs.length).high,
      },
    }),
    ...(recoveryTimeUs !== undefined && { recoveryTimeUs }),
    ...(withinUs.length > 0 && { notWithinUs: Math.min(...withinUs) }),
    ...(last !== undefined && { lastFaultUs: last.faultEndUs }),
    ...(availability !== undefined && { availability }),
    ...(latencyUs !== undefined && { latencyUs }),
    ...(isDegraded && {
      degraded: meanOf(
        runs.map(({ degraded = 0 }) => degraded),
        1,
      )!,
    }),
    ...(runs.some(({ hasUnfinished }) => hasUnfinished) && { hasUnfinished: true }),
    ...(backlog !== undefined && { backlog }),
    ...(runs.some(({ discarded }) => discarded !== undefined) && {
      discarded: meanOf(runs.map(({ discarded = 0 }) => discarded))!,
    }),
    goodput: seriesOf("goodput"),
    offered: seriesOf("offered"),
  };
}

function gainOf(entry: Entry, baseline: Entry): number {
  return availabilityOf(entry.outcome) - availabilityOf(baseline.outcome);
}

/** With a single seed, a loss of availability counts only from this size. */
const MIN_SINGLE_LOSS = 0.05;

function markFailing(entry: Entry, baseline: Entry, confidence: number): Entry {
  const failsMore =
    entry.runs.length === 1
      ? entry.outcome.availability !== undefined && gainOf(entry, baseline) < -MIN_SINGLE_LOSS
      : gainOf(entry, baseline) < -MAX_LOSS &&
        isLower(
          entry,
          baseline,
          ({ availability }) => availability,
          (pairs) => differenceInterval(pairs, confidence),
        );
  return failsMore ? { ...entry, outcome: { ...entry.outcome, failsMore } } : entry;
}

/** Examines each client group on its own, because the outage of one says nothing about the gain of another. */
function markPostponed(entry: Entry, baseline: Entry): Entry {
  const gain = gainOf(entry, baseline);
  if (gain <= MAX_LOSS) return entry;
  const examine = (key: "runs" | "longer") => {
    const count = entry[key]!.length;
    const groups = (entry.runs.find((run) => run !== undefined)?.groups ?? []).map(({ requests }, at) => {
      const of = (runs: Runs): GroupRuns => runs.map((run) => run?.groups[at]);
      const own = differenceIn("availability", of(entry.runs), of(baseline.runs));
      return {
        successes: Math.max(0, own * requests),
        faded: countFading(of(entry[key]!), of(baseline[key]!), own),
      };
    });
    const balance = sum(groups.map(({ successes, faded }) => (2 * faded >= count ? successes : -successes)));
    const [main] = groups.sort((a, b) => b.successes - a.successes);
    return { isPostponed: balance > 0, count, faded: main?.faded ?? 0 };
  };
  const suspicion = examine("runs");
  const isTested = [entry, baseline].every(({ longer }) => longer?.includes(undefined) === false);
  const { isPostponed, ...longerRuns } = isTested ? examine("longer") : suspicion;
  const kept = isTested ? 1 - longerRuns.faded / longerRuns.count : 0;
  return {
    ...entry,
    isSuspected: suspicion.isPostponed,
    outcome: {
      ...entry.outcome,
      ...(isTested && { longerRuns }),
      ...(isPostponed && { isPostponed, ...(!isTested && { isUntested: true }) }),
    },
    ...(isPostponed && { lasting: availabilityOf(baseline.outcome) + kept * gain }),
  };
}

/** The outcomes of one client group, by seed. */
type GroupRuns = readonly (MitigationRun["groups"][number] | undefined)[];

function differenceIn(key: "afterEnd" | "availability", runs: GroupRuns, baseline: GroupRuns): number {
  return mean(runs.map((run, seed) => (run?.[key] ?? 0) - (baseline[seed]?.[key] ?? 0)));
}

/** Counts the runs at whose end, or soon after it, little is left of a `gain` in availability. */
function countFading(runs: GroupRuns, baseline: GroupRuns, gain: number): number {
  const isDeferred =
    differenceIn("afterEnd", runs, baseline) > Math.max(0, differenceIn("availability", runs, baseline) / 2);
  const fading = runs.filter((run, seed) => {
    const [final, other = 1] = [run, baseline[seed]].map((one) => one?.finalAvailability);
    if (run?.isPilingUp === true) return true;
    return final === undefined
      ? isDeferred
      : final < HEALTHY_AVAILABILITY && (isDeferred || final - other < gain / 4);
  });
  return fading.length;
}

/** Returns whether a mitigation discards noticeably more acknowledged messages than the baseline. */
export function discardsMore({ discarded }: MitigationOutcome, baseline: MitigationOutcome): boolean {
  return (discarded?.value ?? 0) > (1 + MIN_GAIN) * (baseline.discarded?.value ?? 0);
}

function recoveryTimeOf({ recovery }: MitigationRun): number | undefined {
  return recovery?.kind === "recovered" ? recovery.recoveryTimeUs : undefined;
}

/** Counts a run that stopped early as not recovered, because an outage is what makes a run exceed its limits. */
const recoveredFraction = ({ outcome, runs }: Entry): number => (outcome.recovered?.count ?? 0) / runs.length;

const availabilityOf = ({ availability }: MitigationOutcome): number => availability?.value ?? 0;

function compareEntries(one: Entry, other: Entry): number {
  const [a, b] = [one.outcome, other.outcome];
  return (
    recoveredFraction(other) - recoveredFraction(one) ||
    (a.recoveryTimeUs?.value ?? 0) - (b.recoveryTimeUs?.value ?? 0) ||
    (other.lasting ?? availabilityOf(b)) - (one.lasting ?? availabilityOf(a)) ||
    availabilityOf(b) - availabilityOf(a) ||
    (SECONDARY.map(([key]) => (a[key]?.value ?? 0) - (b[key]?.value ?? 0)).find(Boolean) ?? 0)
  );
}

/** The measures that decide if availability does not, in order. Lower is better. */
const SECONDARY = [
  ["backlog", "leaves the fewest undelivered messages"],
  ["degraded", "has the fewest degraded responses"],
  ["latencyUs", "has the lowest mean latency"],
] as const;

/** A secondary measure decides only if it falls by this fraction, and the availability by at most `MAX_LOSS`. */
const MIN_GAIN = 0.1;
const MAX_LOSS = 0.001;

/** Returns whether `measure` is significantly lower for `one` than for `other`, over the seeds that both have a value for. */
function isLower(
  one: Entry,
  other: Entry,
  measure: (run: MitigationRun) => number | undefined,
  interval: (pairs: readonly (readonly [number, number])[]) => SampleMean | undefined,
): boolean {
  const pairs = one.runs.flatMap((run, seed) => {
    const [a, b] = [run, other.runs[seed]].map((each) => each && measure(each));
    return a === undefined || b === undefined ? [] : [[a, b] as const];
  });
  const difference = pairs.length < 2 ? undefined : interval(pairs);
  return difference !== undefined && (difference.low ?? difference.value) > 0;
}

function headlineOf(baseline: Entry, ranked: readonly Entry[], confidence: number): string {
  const [best] = ranked;
  if (best === undefined) return "No standard mitigation applies";
  if (baseline.outcome.runs === 0) return "The baseline exceeds the limits of a run";
  const seeds = baseline.runs.length;
  // Discarding a backlog speeds up recovery, so the headline never names such a mitigation without its cost.
  const nameOf = ({ outcome }: Entry): string =>
    discardsMore(outcome, baseline.outcome)
      ? `${outcome.name} (which discards ${formatNumber(outcome.discarded!.value)} messages per run)`
      : outcome.name;
  const isAhead =
    compareEntries(best, baseline) < 0 && (best.lasting === undefined || recoveredFraction(best) > 0);
  const hasNotRecovered = best.outcome.recovered?.count === 0;
  const standing = isAhead ? `${nameOf(best)} leads` : "no mitigation beats the baseline";
  const undecided = `Too few seeds to decide; ${hasNotRecovered ? "no mitigation has recovered" : standing} so far`;
  if (seeds === 1) return undecided;
  const ofMeans = (pairs: readonly (readonly [number, number])[]) => differenceInterval(pairs, confidence);
  const isFaster = (one: Entry, other: Entry): boolean => isLower(one, other, recoveryTimeOf, ofMeans);
  const isMoreAvailable = (one: Entry, other: Entry): boolean =>
    isLower(other, one, ({ availability }) => availability, ofMeans);
  const recoversMore = (one: Entry, other: Entry): boolean =>
    isLower(
      other,
      one,
      (run) => Number(recoveryTimeOf(run) !== undefined),
      (pairs) => proportionDifferenceInterval(pairs, confidence),
    );
  const nameWithTies = (winners: readonly Entry[]): string => {
    const [first, ...tied] = winners.map(nameOf);
    const rivals = tied.length > 2 ? `${tied.length} others` : formatList(tied, " and ");
    return tied.length === 0 ? first! : `${first!} (statistically tied with ${rivals})`;
  };
  const say = (winners: readonly Entry[], predicate: string): string =>
    winners.length > 1 && seeds < MIN_TIE_SEEDS ? undecided : `${nameWithTies(winners)} ${predicate}`;
  const isLasting = ({ outcome }: Entry): boolean => outcome.isPostponed !== true;
  const hasHighest = ([leader]: readonly Entry[]): string =>
    ranked.some((one) => !isLasting(one) && availabilityOf(one.outcome) > availabilityOf(leader!.outcome))
      ? "has the highest availability of those whose gain lasts"
      : "has the highest availability";
  const fraction = recoveredFraction(best);
  const isBetter = fraction > recoveredFraction(baseline);
  if (fraction > 0 && fraction < 1 && isBetter) {
    const isDecided = ranked.every(({ outcome }) => outcome.notWithinUs !== undefined);
    return `No mitigation ${isDecided ? "recovers" : "is shown to recover"} in every run; ${nameOf(best)} recovers in ${best.outcome.recovered!.count} of ${seeds} runs`;
  }
  if (fraction === 1 && (isBetter || isFaster(best, baseline))) {
    const winners = ranked.filter((one) => recoveredFraction(one) === 1 && !isFaster(best, one));
    const open = ranked.filter(
      (one) => recoveredFraction(one) < 1 && one.outcome.notWithinUs === undefined && !isFaster(best, one),
    );
    if (open.length > 0 && seeds < MIN_TIE_SEEDS) return undecided;
    const hasFasterRival = [baseline, ...ranked].some(
      ({ outcome }) => (outcome.recoveryTimeUs?.value ?? Infinity) < best.outcome.recoveryTimeUs!.value,
    );
    const caveat = hasFasterRival || open.length > 0 ? " of those that recovered in every run" : "";
    const leaders = leadersOf([baseline, ...ranked].filter(isLasting), best, availabilityOf, isMoreAvailable);
    // There is no trade-off if one of the fastest is tied for the highest availability.
    const isTradeOff =
      leaders.length > 0 &&
      !leaders.some((one) => winners.includes(one)) &&
      availabilityOf(leaders[0]!.outcome) > availabilityOf(best.outcome) + MIN_TRADE_OFF;
    const rest = `fastest${caveat}${isTradeOff ? `; ${nameWithTies(leaders)} ${hasHighest(leaders)}` : ""}`;
    return say(winners, `recovers ${rest}`);
  }
  const eligible = ranked.filter((one) => one.outcome.runs > 0 && !recoversMore(baseline, one));
  const leaders = leadersOf(eligible.filter(isLasting), baseline, availabilityOf, isMoreAvailable);
  // Rejecting requests lowers the secondary measures too, which does not count as better.
  const lossless = eligible.filter(
    ({ outcome }) => availabilityOf(outcome) >= availabilityOf(baseline.outcome) - MAX_LOSS,
  );
  const [secondary] = SECONDARY.flatMap(([key, predicate]) => {
    const valueOf = (outcome: MitigationOutcome): number => outcome[key]?.value ?? 0;
    const winners = leadersOf(
      lossless.filter(({ outcome }) => valueOf(outcome) < (1 - MIN_GAIN) * valueOf(baseline.outcome)),
      baseline,
      (outcome) => -valueOf(outcome),
      (one, other) => isLower(one, other, (run) => run[key] ?? 0, ofMeans),
    );
    return winners.length === 0 ? [] : say(winners, `${predicate} without losing availability`);
  });
  const { notWithinUs } = baseline.outcome;
  if (fraction === 0 && recoveredFraction(baseline) === 0 && notWithinUs !== undefined) {
    const verdict = ranked.some(({ outcome }) => outcome.recovered?.inconclusive !== 0)
      ? "No mitigation is shown to recover"
      : `No mitigation recovers within ${formatTime(notWithinUs)}`;
    if (leaders.length === 0)
      return secondary === undefined || secondary === undecided ? verdict : `${verdict}; ${secondary}`;
    const [from, to] = [baseline, leaders[0]!].map(({ outcome }) =>
      formatAvailability(outcome.availability!.value),
    );
    return `${verdict}; ${nameOf(leaders[0]!)} raises availability from ${from!} to ${to!}`;
  }
  if (leaders.length > 0) return say(leaders, hasHighest(leaders));
  return (
    secondary ?? (seeds < MIN_TIE_SEEDS ? undecided : "No mitigation is clearly better than the baseline")
  );
}

/**
 * Returns the variant with the highest score, followed by those that it does not beat significantly. Returns nothing if
 * no variant beats the baseline significantly.
 */
function leadersOf(
  entries: readonly Entry[],
  baseline: Entry,
  scoreOf: (outcome: MitigationOutcome) => number,
  beats: (one: Entry, other: Entry) => boolean,
): Entry[] {
  if (!entries.some((one) => beats(one, baseline))) return [];
  const better = entries
    .filter(({ outcome }) => scoreOf(outcome) > scoreOf(baseline.outcome))
    .sort((a, b) => scoreOf(b.outcome) - scoreOf(a.outcome));
  return better.filter((one) => !beats(better[0]!, one));
}
