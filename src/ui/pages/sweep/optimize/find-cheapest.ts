import {
  CheapestSearch,
  combinationsOf,
  conditionSettings,
  hasHeld,
  readCondition,
  readCost,
  RunWarnings,
  type CheapestResult,
  type SweepSource,
  type Variations,
} from "../../../../experiments/index.ts";
import type { Crew } from "../../../run/worker-pool/crew.ts";
import { inWords } from "../sensitivity/find-matter.ts";
import { setText } from "../measure-words.ts";
import { runAll } from "../use-work.ts";

/** An optimization problem: a constraint and a cost to minimize. */
export interface CheapestQuestion {
  readonly vary: Variations;
  /** The constraint: a claim expression or a boolean metric. */
  readonly keep: string;
  /** A formula over the varied parameters, or a metric. */
  readonly cost: string;
}

export interface Cheapest {
  readonly runs: number;
  readonly expected: number;
  readonly warnings: readonly string[];
  readonly result?: CheapestResult;
  /** Seed of a run that violated the constraint, for each combination that has one. */
  readonly failed: ReadonlyMap<string, string>;
}

export const NOTHING_TRIED: Cheapest = { runs: 0, expected: 1, warnings: [], failed: new Map() };

/** Fraction of runs in which the constraint must hold. */
const SHARE = 0.95;
export const MOST_OF_ONE = 400;

/** Searches for the cheapest combination that keeps an objective: the same runs as `lightcone optimize`. */
export async function findCheapest(
  crew: Crew,
  document: SweepSource,
  { vary, keep, cost }: CheapestQuestion,
  tell: (news: Partial<Cheapest>) => void,
): Promise<string | undefined> {
  const names = vary.map(([path]) => path);
  const price = readCost(cost, names);
  if (!price.ok) return `Cost: ${price.error}`;
  const points = combinationsOf(vary);
  const { value } = price;
  const odd = value.kind === "known" ? points.find((point) => Number.isNaN(value.of(point))) : undefined;
  if (odd !== undefined) return `The cost is not a number for ${setText(odd)}.`;
  const condition = readCondition(keep);
  const asked = { ...document, set: [...document.set, ...conditionSettings(condition)] };
  const [answer] = await crew.doAll([asked], async (api, one) => ({
    prepared: await api.prepareSweep(one, vary, value.kind === "metric" ? [value.metric] : []),
  }));
  const { prepared } = answer!;
  if (!prepared.ok) return inWords(prepared.error.errors);
  const { source, units, warnings } = prepared.value;
  if (condition.kind === "metric" && units[condition.text] !== "1 or 0")
    return `"${keep}" is a metric, not a condition: compare it, as in "metric(${keep}) < 50".`;
  const common = { share: SHARE, confidence: 0.95, mostRuns: MOST_OF_ONE };
  const search = new CheapestSearch({ points, cost: value, condition, ...common });
  const found = new RunWarnings();
  const failed = new Map<string, string>();
  tell({ warnings, expected: search.progress.expected });
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const { runs } = search.progress;
    const rows = await runAll(crew, source, jobs, (done) => tell({ runs: runs + done }));
    search.take(rows);
    found.take(rows);
    for (const row of rows)
      if (row.longRun === undefined && hasHeld(condition, row) === false)
        failed.set(JSON.stringify(row.set), row.seed);
    tell({ result: search.result(), expected: search.progress.expected, failed: new Map(failed) });
  }
  tell({ warnings: [...warnings, ...found.warnings()] });
  return undefined;
}
