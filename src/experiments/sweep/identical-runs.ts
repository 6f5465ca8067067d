import type { SweepRow } from "./sweep.ts";

/** The runs of one varied setting that has not shown an effect yet. */
interface Candidate {
  /** The first run for each combination of seed and other settings. */
  readonly first: Map<string, { readonly value: string; readonly outcome: string }>;
  /** The values that took part in a comparison. */
  readonly compared: Set<string>;
}

/** Bounds memory: nothing is reported about a setting that needs more stored runs. */
const MAX_STORED_RUNS = 50_000;

/** Finds varied settings that changed no run, by comparing the runs that have the same seed and differ only in that setting. */
export class IdenticalRuns {
  /** The candidate for each setting, or null once it is ruled out. */
  readonly #candidates = new Map<string, Candidate | null>();

  take(rows: readonly SweepRow[]): void {
    for (const row of rows) for (const [path, value] of row.set) this.#compare(row, path, value);
  }

  /** Returns one sentence for each setting whose runs were identical in every comparison. */
  warnings(): string[] {
    return Array.from(this.#candidates).flatMap(([path, candidate]) =>
      candidate === null || candidate.compared.size === 0
        ? []
        : `\`${path}\` changed no run: the ${candidate.compared.size} values that were compared gave the same fingerprint and results for the same seed and other settings.`,
    );
  }

  #compare(row: SweepRow, path: string, value: string): void {
    if (!this.#candidates.has(path)) this.#candidates.set(path, { first: new Map(), compared: new Set() });
    const candidate = this.#candidates.get(path)!;
    if (candidate === null) return;
    const { seed, set, longRun, fingerprint, metrics, verdicts, claims, evidence } = row;
    const key = JSON.stringify([seed, longRun?.untilUs, set.filter(([other]) => other !== path)]);
    const outcome = JSON.stringify([fingerprint, metrics, verdicts, claims, evidence]);
    const first = candidate.first.get(key);
    if (first === undefined) candidate.first.set(key, { value, outcome });
    else if (first.value !== value) candidate.compared.add(first.value).add(value);
    // A run that stopped early says nothing about the rest of its duration.
    const isRuledOut = (first !== undefined && first.outcome !== outcome) || row.budget !== undefined;
    if (isRuledOut || candidate.first.size > MAX_STORED_RUNS) this.#candidates.set(path, null);
  }
}
