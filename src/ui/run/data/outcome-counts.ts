import { rank } from "./rank.ts";

/** Outcomes of finished operations. */
export type FinalOutcome = "ok" | "fail" | "info";

/** Indexes one client's completion events by outcome, so that they can be counted without scanning. */
export class OutcomeCounts {
  readonly #events: Readonly<Record<FinalOutcome, number[]>> = { ok: [], fail: [], info: [] };

  /** Records a completion. Events must be added in ascending order. */
  add(outcome: FinalOutcome, event: number): void {
    this.#events[outcome].push(event);
  }

  /** Counts the operations that completed with `outcome` at a record in [from, end). */
  count(outcome: FinalOutcome, from: number, end: number): number {
    const events = this.#events[outcome];
    return Math.max(0, rank(events, end) - rank(events, from));
  }
}
