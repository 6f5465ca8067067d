/**
 * Finds the factors of an incident and tries mitigations, by running the scenario with and without each.
 *
 * A factor passes the but-for test: without it, the harm is lower. Faults that are each sufficient fail that test one by
 * one, so sets are tested too (Halpern, "A Modification of the Halpern-Pearl Definition of Causality", 2015). The search
 * for sets is greedy, and can miss one. See docs/postmortems.md.
 */
import { isDeepEqual } from "../../base/index.ts";
import { BAD_REQUESTS, parsePath, valueAtPath, type Impact, type MeasuredRun } from "../../scenario/index.ts";
import type { Experiment, ExperimentProgress } from "../experiment.ts";
import type { Mitigation } from "../mitigations/mitigation.ts";
import type { SweepSet } from "../sweep/sweep.ts";
import { alsoWithout, removalOf, type Candidate } from "./candidates.ts";
import {
  addedHarms,
  directionOf,
  harmOf,
  harmsOf,
  MIN_EFFECT,
  partsOf,
  recurs,
  testEffect,
  type HarmEffect,
  type RunPair,
} from "./evidence.ts";
import type { CounterfactualJob, CounterfactualOutput, IncidentPlan } from "./jobs.ts";

/** The result of one change. */
export interface Counterfactual {
  readonly set: SweepSet;
  /** The run with the incident's seed. Undefined if it is invalid or exceeded a limit. */
  readonly impact: Impact | undefined;
  /** The variant with which it is compared, unless that is the incident itself. */
  readonly reference?: { readonly set: SweepSet; readonly impact: Impact | undefined };
  /** The harms of the incident that differ in that run, and the harms that the change adds. */
  readonly effects: readonly HarmEffect[];
  /** Whether that run determines all harms of the incident. */
  readonly isDecided: boolean;
  /** Whether that run has the fingerprint of the incident. */
  readonly isIdentical: boolean;
  /** Whether all runs with the change, with any seed, are complete and free of significant harm. */
  readonly isHarmless: boolean;
  /** The indexes of the entries of `faults` that have an effect in the incident, but none with the change. */
  readonly skippedEntries: readonly number[];
}

/** A run without one candidate, or without several that can substitute for each other. */
export interface Removal extends Counterfactual {
  readonly candidates: readonly Candidate[];
}

export interface IncidentAnalysis extends Pick<IncidentPlan, "seed" | "impact" | "budget" | "records"> {
  /** The other seeds with which the unchanged scenario was run, and those with which a harm of the incident recurs. */
  readonly otherSeeds: readonly string[];
  readonly recurringSeeds: readonly string[];
  readonly removals: readonly Removal[];
  readonly mitigations: readonly TriedMitigation[];
}

interface TriedMitigation extends Mitigation, Counterfactual {
  /** If the mitigation never came into play with the incident's seed, the evidence, such as "never opened". */
  readonly whyUnengaged: string | undefined;
}

/** The number of other seeds that test an effect, which doubles up to the maximum while it is in doubt. */
const [MIN_SEEDS, MAX_SEEDS] = [5, 20];
/** The search for sets takes one run per candidate, one after the other. It is skipped for more candidates than this. */
const MAX_POOL = 64;
/** If more groups of faults matter, the harm has many causes, and their members are not tested. */
const MAX_NARROWED = 3;
/** No further group of faults is split after this many runs have been spent on that. */
const MAX_NARROWING_RUNS = 200;
/** The typical number of runs per change, for the progress estimate. */
const RUNS_PER_CHANGE = 4;

/** A part of the analysis. It yields rounds of jobs, and resumes with their results. */
type Step<T> = Generator<readonly CounterfactualJob[], T, readonly CounterfactualOutput[]>;

/** The experiment behind a postmortem. Its jobs are of the type `counterfactualJobs`. */
export class CounterfactualAnalysis implements Experiment<CounterfactualJob, CounterfactualOutput> {
  /** Undefined until the experiment has finished. */
  result: IncidentAnalysis | undefined;
  readonly #steps: Step<IncidentAnalysis>;
  #round: readonly CounterfactualJob[] = [];
  #runs = 0;
  /** The expected number of runs. It is a guess until the candidates are known. */
  #estimate = 100;

  /** @param seed - The seed of the incident. Default: the scenario's. */
  constructor(seed?: string) {
    this.#steps = this.#analyze(seed);
    this.#resume([]);
  }

  get progress(): ExperimentProgress {
    const known = this.#runs + this.#round.length;
    return { runs: this.#runs, expected: this.result ? known : Math.max(this.#estimate, known + 1) };
  }

  next(): readonly CounterfactualJob[] {
    return this.#round;
  }

  take(results: readonly CounterfactualOutput[]): void {
    const isComplete = results.length === this.#round.length;
    this.#runs += results.length;
    this.#round = [];
    if (isComplete) this.#resume(results);
  }

  #resume(results: readonly CounterfactualOutput[]): void {
    const step = this.#steps.next(results);
    if (step.done === true) this.result = step.value;
    else this.#round = step.value;
  }

  *#analyze(seed: string | undefined): Step<IncidentAnalysis> {
    const incident = yield* outputOf({ kind: "incident", seed });
    const isComplete = incident.impact.exceededLimit === undefined;
    const harms = harmsOf(incident.impact);
    // Each of these jobs takes at least one run, so they are separate steps of the progress.
    const budget = isComplete ? (yield* outputOf({ kind: "budget", seed: incident.seed })).budget : undefined;
    const changes =
      isComplete && harms.length > 0
        ? yield* outputOf({ kind: "changes", seed: incident.seed, harms })
        : { candidates: [], mitigations: [] };
    const plan = { ...incident, ...changes, budget };
    this.#estimate =
      this.#runs + MIN_SEEDS + RUNS_PER_CHANGE * (plan.candidates.length + plan.mitigations.length);
    return yield* new Investigation(plan).run();
  }
}

/** Runs one job as a round of its own. */
function* outputOf<Job extends CounterfactualJob>(
  job: Job,
): Step<Extract<CounterfactualOutput, Pick<Job, "kind">>> {
  return (yield [job])[0] as Extract<CounterfactualOutput, Pick<Job, "kind">>;
}

/** A comparison of two variants of the scenario. */
interface Trial {
  readonly reference: SweepSet;
  readonly set: SweepSet;
  /** See `directionOf`. */
  readonly changesLoad: boolean;
}

class Investigation {
  readonly #plan: IncidentPlan;
  /** The IDs of the significant harms of the incident, and then those of their parts. */
  readonly #harms: readonly string[];
  readonly #otherSeeds: readonly string[];
  readonly #impacts = new Map<string, Impact | undefined>();
  /** The complete runs with the incident's seed. */
  readonly #runs = new Map<string, Omit<MeasuredRun, "yardstick">>();

  constructor(plan: IncidentPlan) {
    this.#plan = plan;
    this.#harms = [...harmsOf(plan.impact), ...partsOf(plan.impact)].map(({ id }) => id);
    this.#otherSeeds = Array.from({ length: MAX_SEEDS + 1 }, (_, index) => String(index + 1))
      .filter((seed) => seed !== plan.seed)
      .slice(0, MAX_SEEDS);
    this.#impacts.set(keyOf([], plan.seed), plan.impact);
  }

  *run(): Step<IncidentAnalysis> {
    const { seed, impact, budget, records, candidates, mitigations } = this.#plan;
    if (this.#harms.length > 0 && impact.exceededLimit === undefined)
      yield* this.#simulate([[]], this.#otherSeeds.slice(0, MIN_SEEDS));
    const results = yield* this.#evaluate([
      ...candidates.map((one) => this.#trialWithout([one])),
      ...mitigations.map(({ set }) => ({ reference: [], set, changesLoad: false })),
    ]);
    const narrowed = yield* this.#narrow(
      candidates.map((one, index) => ({ ...results[index]!, candidates: [one] })),
      this.#impacts.size + MAX_NARROWING_RUNS,
    );
    const singles = yield* this.#withoutLaterEvents(narrowed);
    const sets = [
      ...(yield* this.#findSets(singles, ["fault", "rule"])),
      ...(yield* this.#findSets(singles, ["policy", "bug"])),
    ];
    // The search above leaves out repairs. If it finds no trigger, they may be part of one.
    const faults = singles.flatMap((one) => one.candidates.filter(({ kind }) => kind === "fault"));
    const hasTrigger = [...singles, ...sets].some(
      (one) => lowered(one).length > 0 && one.candidates.some(({ kind }) => kind === "fault"),
    );
    if (!hasTrigger && faults.length > 1 && faults.length <= MAX_POOL)
      sets.push(...(yield* this.#minimalSets([], faults)));
    const otherSeeds = this.#otherSeeds.filter((other) => this.#impacts.has(keyOf([], other)));
    return {
      seed,
      impact,
      budget,
      records,
      otherSeeds,
      recurringSeeds: otherSeeds.filter((other) =>
        harmsOf(impact).some(({ id }) => this.#recurs([], other, id)),
      ),
      removals: [...singles, ...sets],
      mitigations: mitigations.map((one, index) => ({
        ...one,
        ...results[candidates.length + index]!,
        whyUnengaged: this.#whyUnengaged(one.set),
      })),
    };
  }

  /** Requires an unchanged impact, because a setting that never triggers can still help: a longer timeout never expires. */
  #whyUnengaged(set: SweepSet): string | undefined {
    const { seed, impact, fingerprint, written } = this.#plan;
    const run = this.#runs.get(keyOf(set, seed));
    if (run === undefined || !isDeepEqual(run.impact, impact)) return undefined;
    // A change that keeps an existing mechanism from acting, such as a higher threshold, has engaged.
    const idle = run.untriggered.filter(
      ({ setting }) =>
        run.fingerprint === fingerprint || valueAtPath(written, parsePath(setting) ?? []) === undefined,
    );
    const findings = set.map(([path]) => idle.find(({ setting }) => `${path}.`.startsWith(`${setting}.`)));
    if (findings.every((one) => one !== undefined)) return findings[0]!.evidence;
    return run.fingerprint === fingerprint ? "the run is identical" : undefined;
  }

  /**
   * Replaces each group of faults that matters with its parts, if one of them matters by itself.
   *
   * @param maxRuns - The total number of runs from which groups stay whole.
   */
  *#narrow(removals: readonly Removal[], maxRuns: number): Step<Removal[]> {
    const matters = (one: Counterfactual): boolean => lowered(one).length > 0;
    const groups = removals.filter((one) => one.candidates[0]!.parts !== undefined && matters(one));
    const narrowed: Removal[] = [];
    for (const removal of removals) {
      const isSplit =
        groups.length <= MAX_NARROWED && groups.includes(removal) && this.#impacts.size < maxRuns;
      const parts = isSplit ? removal.candidates[0]!.parts! : [];
      const results = yield* this.#evaluate(parts.map((one) => this.#trialWithout([one])));
      const smaller = parts.map((one, index) => ({ ...results[index]!, candidates: [one] }));
      narrowed.push(...(smaller.some(matters) ? yield* this.#narrow(smaller, maxRuns) : [removal]));
    }
    return narrowed;
  }

  /**
   * Tests each fault again without the later events that lower no harm, which can hide its effect (preemption):
   *
   * - A later fault would have caused the same outage.
   * - An operator's response is harmful without the fault, as when a pooler is pointed at a standby that was not promoted.
   *
   * A harm counts as lowered only if it is lower than both in the incident and without those events alone.
   */
  *#withoutLaterEvents(singles: readonly Removal[]): Step<Removal[]> {
    const { seed, impact } = this.#plan;
    const results = new Map(singles.map((one) => [one, one]));
    const startOf = ({ candidates }: Removal): number => candidates[0]!.atUs ?? NaN;
    const faults = singles.filter((one) => one.candidates[0]!.kind === "fault" && startOf(one) >= 0);
    // The latest comes first, so that a fault that turns out to matter stays in the tests of earlier ones.
    for (const single of faults.length > MAX_POOL ? [] : faults.toSorted((a, b) => startOf(b) - startOf(a))) {
      const later = faults
        .filter((one) => startOf(one) > startOf(single) && lowered(results.get(one)!).length === 0)
        .flatMap(({ candidates }) => candidates);
      const known = lowered(single);
      if (later.length === 0 || known.length === this.#harms.length || single.isIdentical) continue;
      const fault = single.candidates[0]!;
      const trial = this.#trialWithout([fault], later);
      // A small harm that remains without the later events says nothing about the incident.
      const ids = lowered((yield* this.#evaluate([trial]))[0]!).filter((id) => {
        const [before, after] = this.#pairs(trial, [seed])[0]!.map((run) => harmOf(run, id)!.value);
        return before! - after! >= MIN_EFFECT * harmOf(impact, id)!.value;
      });
      if (ids.every((id) => known.includes(id))) continue;
      const total = (yield* this.#evaluate([this.#trialWithout([fault, ...later])]))[0]!;
      const effects = total.effects.filter(({ id }) => ids.includes(id));
      const retested = { ...total, effects, candidates: [alsoWithout(fault, later)] };
      if (lowered(retested).length > known.length) results.set(single, retested);
    }
    return Array.from(results.values());
  }

  /** Runs the trials with the incident's seed, and tests the differences with other seeds. */
  *#evaluate(trials: readonly Trial[]): Step<Counterfactual[]> {
    const { seed } = this.#plan;
    const seedsOf = new Map<Trial, readonly string[]>();
    const testsOf = (trial: Trial): HarmEffect[] => {
      const own = this.#pairs(trial, [seed])[0]!;
      const pairs = this.#pairs(trial, seedsOf.get(trial) ?? []);
      const added = addedHarms(this.#plan.impact, own[1]).map(({ id }) => id);
      return [...this.#harms, ...added].flatMap((id) => {
        const effect = testEffect(own, pairs, id, trial.changesLoad);
        return effect === undefined || (added.includes(id) && effect.direction === "lower") ? [] : effect;
      });
    };
    const recurrences = ({ reference }: Trial, id: string, seeds: readonly string[]): number =>
      seeds.filter((other) => this.#recurs(reference, other, id)).length;
    /** Returns the reductions that are neither confirmed nor contradicted by most seeds. */
    const doubtsOf = (trial: Trial): HarmEffect[] =>
      testsOf(trial).filter(
        ({ id, direction, agreeing, isConfirmed }) =>
          !isConfirmed &&
          direction === "lower" &&
          2 * agreeing >= recurrences(trial, id, seedsOf.get(trial) ?? []),
      );
    const sidesOf = (some: readonly Trial[]): SweepSet[] =>
      some.flatMap(({ reference, set }) => [reference, set]);
    yield* this.#simulate(sidesOf(trials), [seed]);
    let open = trials.filter((trial) => testsOf(trial).length > 0);
    for (let count = MIN_SEEDS; count <= MAX_SEEDS; count *= 2) {
      const seeds = this.#otherSeeds.slice(0, count);
      yield* this.#simulate(
        open.map(({ reference }) => reference),
        seeds,
      );
      // If a harm hardly ever recurs, no counterfactual runs can pass the sign test.
      const tested = open.filter(
        (trial) =>
          count === MIN_SEEDS || doubtsOf(trial).some(({ id }) => recurrences(trial, id, seeds) >= MIN_SEEDS),
      );
      yield* this.#simulate(sidesOf(tested), seeds);
      for (const trial of tested) seedsOf.set(trial, seeds);
      open = open.filter((trial) => doubtsOf(trial).length > 0);
    }
    return trials.map((trial) => {
      const runs = this.#pairs(trial, [seed, ...(seedsOf.get(trial) ?? [])]).map(([, after]) => after);
      return {
        set: trial.set,
        impact: runs[0],
        ...(trial.reference.length > 0 && {
          reference: { set: trial.reference, impact: this.#impacts.get(keyOf(trial.reference, seed)) },
        }),
        effects: testsOf(trial),
        isDecided: this.#harms.every((id) => harmOf(runs[0], id) !== undefined),
        isIdentical: this.#runs.get(keyOf(trial.set, seed))?.fingerprint === this.#plan.fingerprint,
        isHarmless: runs.every((run) => run?.harms.every(({ isSignificant }) => !isSignificant)),
        skippedEntries: (this.#runs.get(keyOf(trial.set, seed))?.skippedEntries ?? []).filter(
          (entry) => !this.#plan.skippedEntries.includes(entry),
        ),
      };
    });
  }

  /**
   * Looks for redundant causes among the candidates that have no effect alone: a set of them whose removal has one, or
   * a set that causes the harm that remains without the known factors.
   */
  *#findSets(singles: readonly Removal[], kinds: readonly Candidate["kind"][]): Step<Removal[]> {
    const matching = (test: (effects: readonly HarmEffect[]) => boolean): Candidate[] =>
      singles
        .filter(
          ({ effects, impact }) =>
            impact !== undefined && test(effects.filter(({ isConfirmed }) => isConfirmed)),
        )
        .flatMap(({ candidates }) => candidates.filter(({ kind }) => kinds.includes(kind)));
    const factors = matching((effects) => effects.some(({ direction }) => direction === "lower"));
    // An operator's action without which the incident is worse is a repair, even if it does harm in a healthy system.
    const repairs = singles
      .filter(({ effects }) => effects.some(({ direction }) => direction === "higher"))
      .flatMap(({ candidates }) => candidates.filter(({ isAction }) => isAction));
    const rest = matching((effects) => effects.length === 0).filter((one) => !repairs.includes(one));
    if (rest.length > MAX_POOL) return [];
    // A fault without effect, such as a second crash of a node, acts only in counterfactual runs. It is not a cause.
    const { skippedEntries, impact } = this.#plan;
    const acted = ({ entries }: Candidate): boolean =>
      entries?.some((entry) => !skippedEntries.includes(entry)) !== false;
    const sets = rest.length < 2 ? [] : yield* this.#minimalSets([], rest);
    const redundant = sets
      .map((one) => {
        const idle = one.candidates.filter((candidate) => !acted(candidate));
        const own = one.candidates.filter(acted);
        return { ...one, candidates: idle.length === 0 ? own : own.map((fault) => alsoWithout(fault, idle)) };
      })
      .filter(({ candidates }) => candidates.length > 0);
    // A response to the incident that changed nothing is not a cause, even if it would harm a healthy system.
    const isResponse = ({ isAction, atUs = 0 }: Candidate): boolean =>
      isAction === true && atUs > (impact.requests.period?.fromUs ?? Infinity);
    const masked = rest.filter(
      (one) => acted(one) && !isResponse(one) && !sets.some(({ candidates }) => candidates.includes(one)),
    );
    if (factors.length === 0 || masked.length === 0) return redundant;
    return [...redundant, ...(yield* this.#minimalSets(factors, masked))];
  }

  /** Returns the confirmed subsets of `pool` whose removal, in addition to `removed`, lowers a harm as much as all of it. */
  *#minimalSets(removed: readonly Candidate[], pool: readonly Candidate[]): Step<Removal[]> {
    const { seed } = this.#plan;
    const trialOf = (some: readonly Candidate[]): Trial => this.#trialWithout(some, removed);
    const whole = trialOf(pool);
    yield* this.#simulate([whole.reference, whole.set], [seed]);
    const id = this.#harms.find(
      (harm) => directionOf(this.#pairs(whole, [seed]), harm, whole.changesLoad) === "lower",
    );
    if (id === undefined) return [];
    // A fault that starts after the last bad request did not cause any, even if it does harm in a counterfactual run.
    const { period, failed, slow, stuck } = this.#plan.impact.requests;
    const isWhole = id === BAD_REQUESTS && period?.bad === failed + slow + stuck;
    const endUs = (isWhole ? period : harmOf(this.#plan.impact, id)!.span)?.toUs ?? Infinity;
    const earlier = pool.filter(({ atUs = 0 }) => atUs <= endUs);
    if (earlier.length < pool.length)
      return earlier.length === 0 ? [] : yield* this.#minimalSets(removed, earlier);
    const valueOf = (set: SweepSet): number =>
      harmOf(this.#impacts.get(keyOf(set, seed)), id)?.value ?? Infinity;
    // If each candidate causes an equal part of the harm, dropping one must exceed the tolerance.
    const tolerance =
      Math.min(MIN_EFFECT, 0.5 / pool.length) * (valueOf(whole.reference) - valueOf(whole.set));
    const suffices = (some: readonly Candidate[]): boolean =>
      valueOf(trialOf(some).set) <= valueOf(whole.set) + tolerance;
    let minimal = pool;
    for (const candidate of pool.toReversed()) {
      const smaller = minimal.filter((one) => one !== candidate);
      yield* this.#simulate([trialOf(smaller).set], [seed]);
      if (suffices(smaller)) minimal = smaller;
    }
    if (removed.length + minimal.length < 2) return [];
    // If any two of three crashes cost a quorum, the third can take the place of a member.
    const swaps = pool
      .filter((one) => !minimal.includes(one))
      .map((other) => pool.filter((one) => one === other || minimal.slice(0, -1).includes(one)));
    yield* this.#simulate(
      swaps.map((some) => trialOf(some).set),
      [seed],
    );
    const sets = [minimal, ...swaps.filter(suffices)];
    const results = yield* this.#evaluate(sets.map(trialOf));
    return sets
      .map((some, index) => ({ ...results[index]!, candidates: [...removed, ...some] }))
      .filter((one) => lowered(one).length > 0);
  }

  #trialWithout(candidates: readonly Candidate[], removed: readonly Candidate[] = []): Trial {
    return {
      reference: removalOf(removed),
      set: removalOf([...removed, ...candidates]),
      changesLoad: candidates.some(({ kind }) => kind === "fault" || kind === "load"),
    };
  }

  #pairs({ reference, set }: Trial, seeds: readonly string[]): RunPair[] {
    return seeds.map((seed) => [
      this.#impacts.get(keyOf(reference, seed)),
      this.#impacts.get(keyOf(set, seed)),
    ]);
  }

  #recurs(set: SweepSet, seed: string, id: string): boolean {
    return recurs(this.#impacts.get(keyOf(set, this.#plan.seed)), this.#impacts.get(keyOf(set, seed)), id);
  }

  /** Runs each variant with each seed, unless that run is known. */
  *#simulate(sets: readonly SweepSet[], seeds: readonly string[]): Step<void> {
    const { yardstick } = this.#plan;
    const jobs = new Map<string, CounterfactualJob>();
    for (const set of sets)
      for (const seed of seeds)
        if (!this.#impacts.has(keyOf(set, seed)))
          jobs.set(keyOf(set, seed), { kind: "run", set, seed, yardstick });
    if (jobs.size === 0) return;
    const outputs = yield Array.from(jobs.values());
    Array.from(jobs).forEach(([key, job], index) => {
      const output = outputs[index]!;
      const isComplete = output.kind === "run" && output.impact.exceededLimit === undefined;
      this.#impacts.set(key, isComplete ? output.impact : undefined);
      if (isComplete && job.seed === this.#plan.seed) this.#runs.set(key, output);
    });
  }
}

/** Returns the confirmed effects of a change in one direction. */
export function effectsOf({ effects }: Counterfactual, direction: HarmEffect["direction"]): HarmEffect[] {
  return effects.filter((effect) => effect.isConfirmed && effect.direction === direction);
}

/** Returns the IDs of the harms that a change is confirmed to lower. */
function lowered(change: Counterfactual): string[] {
  return effectsOf(change, "lower").map(({ id }) => id);
}

function keyOf(set: SweepSet, seed: string): string {
  return JSON.stringify([set, seed]);
}
