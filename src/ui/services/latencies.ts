import { toPercent } from "../../base/index.ts";
import { isSuccess } from "../../metrics/index.ts";
import type { RunData } from "../run/run-data.ts";

/** Width of a bin, µs: that of the engine's samples. */
export const BIN_US = 100_000;

/** Formats the fraction of completed requests that a percentile covers. It is rounded down, so 100% means all of them. */
export function formatCovered(fraction: number): string {
  return `${toPercent(fraction, 0, Math.floor)}% of completed`;
}

/** Times to an answer of a group of clients, by the bin in which the answer came. */
export class Latencies {
  readonly #tookUs: number[][] = [];
  readonly #clients: ReadonlySet<number>;
  /** The start of each unfinished update, by id. Its reads and compare-and-sets are one request, as in the metrics. */
  readonly #updateStartsUs = new Map<number, number>();
  #ended = 0;

  constructor(clients: readonly number[]) {
    this.#clients = new Set(clients);
  }

  extend({ operations, moments, history }: RunData): void {
    const ended = moments.count("operation");
    for (; this.#ended < ended; this.#ended++) {
      const { node, invokeUs, completeUs, completeEntry } =
        operations.all[moments.valueAt("operation", this.#ended)]!;
      if (!this.#clients.has(node)) continue;
      const completion = history[completeEntry]!;
      const { update } = completion;
      const startUs = (update && this.#updateStartsUs.get(update.id)) ?? invokeUs;
      if (update?.position === "inner") {
        this.#updateStartsUs.set(update.id, startUs);
        continue;
      }
      if (update !== undefined) this.#updateStartsUs.delete(update.id);
      if (isSuccess(completion))
        (this.#tookUs[Math.floor(completeUs / BIN_US)] ??= []).push(completeUs - startUs);
    }
  }

  /** Those that arrived in the bins `from ≤ bin < to`, µs, unsorted. */
  between(from: number, to: number): readonly number[] {
    return this.#tookUs.slice(Math.max(0, from), to).flatMap((list) => list ?? []);
  }
}
