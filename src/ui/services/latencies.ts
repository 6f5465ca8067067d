import { toPercent } from "../../base/index.ts";
import type { RunData } from "../run/run-data.ts";

/** Width of a bin, µs: that of the engine's samples. */
export const BIN_US = 100_000;

/** Formats the fraction of completed requests that a percentile covers. It is rounded down, so 100% means all of them. */
export function formatCovered(fraction: number): string {
  return `${toPercent(fraction, 0, Math.floor)}% of ended`;
}

/** Times to an answer of a group of clients, by the bin in which the answer came. */
export class Latencies {
  readonly #tookUs: number[][] = [];
  readonly #clients: ReadonlySet<number>;
  #ended = 0;

  constructor(clients: readonly number[]) {
    this.#clients = new Set(clients);
  }

  extend({ operations, moments }: RunData): void {
    const ended = moments.count("operation");
    for (; this.#ended < ended; this.#ended++) {
      const { node, invokeUs, completeUs, outcome } =
        operations.all[moments.valueAt("operation", this.#ended)]!;
      if (outcome !== "ok" || !this.#clients.has(node)) continue;
      (this.#tookUs[Math.floor(completeUs / BIN_US)] ??= []).push(completeUs - invokeUs);
    }
  }

  /** Those that arrived in the bins `from ≤ bin < to`, µs, unsorted. */
  between(from: number, to: number): readonly number[] {
    return this.#tookUs.slice(Math.max(0, from), to).flatMap((list) => list ?? []);
  }
}
