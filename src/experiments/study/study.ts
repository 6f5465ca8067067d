/** A trade-off study: every candidate design in every quality scenario, with common random numbers. */
import { CONFIDENCE, type Experiment, type ExperimentProgress } from "../experiment.ts";
import type { SweepSet } from "../sweep/sweep.ts";
import { analyzeStudy, type CellRuns, type StudyResult } from "./analyze.ts";
import type { Criterion } from "./criteria.ts";
import type { Observation, StudyJob, StudyOutput, StudyRun } from "./jobs.ts";
import type { StudyPlan } from "./plan.ts";

export interface StudyOptions {
  /** The number of seeds. Default: the study's. */
  readonly seeds?: number | undefined;
  /** Default: 0.95. */
  readonly confidence?: number | undefined;
  /** The names of the candidates to run. Default: all. */
  readonly candidates?: readonly string[] | undefined;
}

/** A round has at least this many runs, to keep all workers busy. */
const MIN_ROUND = 64;
/** A cell has one long run for this many seeds. */
const SEEDS_PER_LONG_RUN = 5;

/** The experiment behind `lightcone study`. Its jobs are of the type `studyJobs`. */
export class Study implements Experiment<StudyJob, StudyOutput> {
  /** Undefined until the first job has finished. */
  plan: StudyPlan | undefined;
  readonly #options: StudyOptions;
  #cells: readonly (readonly CellRuns[])[] = [];
  /** What is run with each seed, and where the results go. */
  readonly #configurations: { set: SweepSet; maximized: readonly string[]; runs: StudyRun[] }[] = [];
  #doneSeeds = 0;
  /** The long runs that may still be needed. They follow all other runs. */
  #pending: { job: StudyJob; cell: CellRuns; criteria: readonly Criterion[] }[] = [];
  #doneLongRuns = 0;

  constructor(options: StudyOptions = {}) {
    this.#options = options;
  }

  /** The number of seeds to run. */
  get seeds(): number {
    return this.#options.seeds ?? this.plan?.seeds ?? 1;
  }

  get progress(): ExperimentProgress {
    const count = this.#configurations.length;
    return {
      runs: count * this.#doneSeeds + this.#doneLongRuns,
      expected: count === 0 ? MIN_ROUND : count * this.seeds + this.#doneLongRuns + this.#pending.length,
    };
  }

  next(): readonly StudyJob[] {
    if (this.plan === undefined) return [{ kind: "plan", only: this.#options.candidates ?? [] }];
    if (this.#doneSeeds === this.seeds) return this.#pending.slice(0, MIN_ROUND).map(({ job }) => job);
    const length = Math.min(this.seeds - this.#doneSeeds, Math.ceil(MIN_ROUND / this.#configurations.length));
    return Array.from({ length }, (_, index) => String(this.#doneSeeds + index + 1)).flatMap((seed) =>
      this.#configurations.map(({ set, maximized }) => ({ kind: "run" as const, set, seed, maximized })),
    );
  }

  take(results: readonly StudyOutput[]): void {
    if (this.plan === undefined) return void (results[0] && this.#start(results[0] as StudyPlan));
    if (this.#doneSeeds === this.seeds) {
      for (const [index, { cell }] of this.#pending.splice(0, results.length).entries())
        cell.longRuns.push(results[index] as StudyRun);
      this.#doneLongRuns += results.length;
      return;
    }
    // A seed counts only if every configuration has run with it.
    const count = this.#configurations.length;
    const seeds = Math.floor(results.length / count);
    for (let index = 0; index < seeds * count; index++)
      this.#configurations[index % count]!.runs.push(results[index] as StudyRun);
    this.#doneSeeds += seeds;
    if (this.#doneSeeds === this.seeds)
      this.#pending = this.#pending.filter(({ cell, criteria }) => needsLongRuns(criteria, cell.runs));
  }

  /** Returns the result of the seeds that have finished, or undefined if none has. */
  result(): StudyResult | undefined {
    if (this.#doneSeeds === 0) return undefined;
    // Once some cells have been tested in long runs, the others must not look better for lack of that test.
    const waiting = new Set(this.#doneLongRuns === 0 ? [] : this.#pending.map(({ cell }) => cell));
    const cells = this.#cells.map((row) =>
      row.map((cell) => ({
        ...cell,
        runs: [...cell.runs],
        longRuns: [...cell.longRuns],
        awaitsLongRuns: waiting.has(cell),
      })),
    );
    return analyzeStudy(this.plan!, cells, this.#options.confidence ?? CONFIDENCE);
  }

  #start(plan: StudyPlan): void {
    this.plan = plan;
    this.#cells = plan.cells.map((row) =>
      row.map(({ set, perturbations }, scenario): CellRuns => {
        const { evaluation, maximized, criteria } = plan.scenarios[scenario]!;
        const add = (...changes: SweepSet): StudyRun[] => {
          const runs: StudyRun[] = [];
          this.#configurations.push({ set: [...set, ...changes, ...evaluation], maximized, runs });
          return runs;
        };
        const cell: CellRuns = {
          runs: add(),
          longRuns: [],
          perturbed: perturbations.map(({ setting, values: [low, high] }) => [
            add([setting, low]),
            add([setting, high]),
          ]),
        };
        const count = criteria.some(({ isLongTerm }) => isLongTerm)
          ? Math.ceil(this.seeds / SEEDS_PER_LONG_RUN)
          : 0;
        for (let seed = 1; seed <= count; seed++) {
          const job = {
            kind: "run",
            set: [...set, ...evaluation],
            seed: String(seed),
            maximized,
            isLong: true,
          } as const;
          this.#pending.push({ job, cell, criteria });
        }
        return cell;
      }),
    );
  }
}

/** A longer run adds nothing if the load has ended, or if the design is already overloaded. */
function needsLongRuns(criteria: readonly Criterion[], runs: readonly StudyRun[]): boolean {
  const isOpen = ({ value, bounds, verdict }: Observation): boolean =>
    verdict === "valid" || Number.isFinite(bounds?.[1] ?? value);
  return criteria.some(
    ({ isLongTerm }, index) =>
      isLongTerm &&
      runs.some(({ hasLoadEnded, observations }) => !hasLoadEnded && isOpen(observations[index]!)),
  );
}
