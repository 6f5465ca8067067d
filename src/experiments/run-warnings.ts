import { counted, groupDigits } from "../base/index.ts";
import { IdenticalRuns } from "./identical-runs.ts";
import type { SweepRow } from "./sweep.ts";

/** Counts the runs of an experiment in which faults had no effect. */
export interface MissedFaultRuns {
  /** Runs in which at least one entry of `faults` had no effect. */
  readonly some: number;
  /** Those of them in which no fault had an effect. */
  readonly all: number;
  /** Runs that reached their end. */
  readonly total: number;
}

/** Collects the warnings that only the runs of an experiment reveal. The order of the rows does not matter. */
export class RunWarnings {
  readonly #identical = new IdenticalRuns();
  readonly #missed = { some: 0, all: 0, total: 0 };
  /** A run in which no fault had an effect if there is one, or else a run with a missed fault. */
  #example: SweepRow | undefined;

  take(rows: readonly SweepRow[]): void {
    this.#identical.take(rows);
    for (const row of rows) {
      if (row.budget === undefined) this.#missed.total++;
      if (row.missedFault === undefined) continue;
      this.#missed.some++;
      if (row.missedFault.areAllMissed) this.#missed.all++;
      if (this.#example === undefined || isBetterExample(row, this.#example)) this.#example = row;
    }
  }

  /** Undefined if there are no such runs. */
  get missedFaultRuns(): MissedFaultRuns | undefined {
    return this.#missed.some === 0 ? undefined : { ...this.#missed };
  }

  /** Returns one sentence for each warning. */
  warnings(): string[] {
    const missed = this.#example === undefined ? [] : [formatMissed(this.#missed, this.#example)];
    return [...this.#identical.warnings(), ...missed];
  }
}

function isBetterExample(row: SweepRow, other: SweepRow): boolean {
  const { areAllMissed } = row.missedFault!;
  return areAllMissed === other.missedFault!.areAllMissed ? row.index < other.index : areAllMissed;
}

function formatMissed({ some, all, total }: MissedFaultRuns, { set, seed, missedFault }: SweepRow): string {
  const subject = all === some ? "no fault had an effect" : "a fault had no effect";
  const ofAll = all === some || all === 0 ? "" : ` (all faults in ${groupDigits(all)})`;
  const run = [...set.map((pair) => pair.join("=")), `seed=${seed}`].join(" ");
  return `${subject} in ${groupDigits(some)} of ${counted(total, "run")}${ofAll}, such as "${missedFault!.text}" with ${run}.`;
}
