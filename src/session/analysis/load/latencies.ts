import { addToGroup } from "../../../base/index.ts";
import { isSuccess } from "../../../metrics/index.ts";
import type { RecordedEntry } from "../../../runtime/index.ts";

/** Bin width, equal to the engine's sampling interval. */
export const BIN_US = 100_000;

/** Latencies of a client group's successful requests, binned by completion time. */
export class Latencies {
  readonly #latenciesUsByBin = new Map<number, number[]>();
  /**
   * Start time of each unfinished read-modify-write update, by ID. All reads and compare-and-sets of an update count as
   * one request, as they do in the metrics.
   */
  readonly #updateStartsUs = new Map<number, number>();

  /** Records the latency of one client operation. Operations must be added in the order in which they completed. */
  add(invokeUs: number, completeUs: number, completion: RecordedEntry): void {
    const { update } = completion;
    const startUs = (update && this.#updateStartsUs.get(update.id)) ?? invokeUs;
    if (update?.position === "inner") {
      this.#updateStartsUs.set(update.id, startUs);
      return;
    }
    if (update !== undefined) this.#updateStartsUs.delete(update.id);
    if (isSuccess(completion))
      addToGroup(this.#latenciesUsByBin, Math.floor(completeUs / BIN_US), completeUs - startUs);
  }

  /** Returns the unsorted latencies in bins [from, to), in microseconds. */
  between(from: number, to: number): readonly number[] {
    const all: number[] = [];
    for (let bin = from; bin < to; bin++)
      for (const us of this.#latenciesUsByBin.get(bin) ?? []) all.push(us);
    return all;
  }
}
