import { countLeading, createAppendList, forkList, pushTo, type AppendList } from "../../base/index.ts";
import type { Node } from "../node/node.ts";
import type { NodeId } from "../program/program.ts";

/** A gauge that is tracked at every event, because periodic samples would miss the values between them. */
export interface TrackedGauge {
  /**
   * The name of the gauge, as in `SampleColumn.name`.
   *
   * The gauge is read only when its node handles an event. To get an exact maximum, choose a gauge that rises only at
   * events, such as a queue length. For a gauge that rises with time, set `isAge`.
   */
  readonly measure: string;
  /**
   * True if the gauge is an age in microseconds, such as the age of the oldest message, and so rises with time. The
   * tracker assumes that, between events, such a gauge drops only when the oldest item reaches a fixed maximum age,
   * such as a retention period.
   */
  readonly isAge?: boolean | undefined;
  /**
   * If set, the tracker records the first time at which the gauge's value is in this inclusive range. If omitted, the
   * tracker records the gauge's maximum.
   */
  readonly range?: { readonly atLeast: number; readonly atMost: number } | undefined;
}

/** A tracked gauge of one node. */
export interface Probe extends TrackedGauge {
  readonly node: Node;
  readonly read: (nowUs: number) => number;
}

/**
 * What was recorded for the tracked gauges between two consecutive samples. The interval starts at the end of the
 * previous interval and ends just before `endUs`.
 */
export interface GaugeInterval {
  readonly endUs: number;
  /**
   * One entry for each tracked gauge of each node, in the order of `GaugeTracker.probes`:
   * - For a gauge without a `range`, its maximum value in the interval.
   * - For a gauge with a `range`, the first time at which its value was in that range, in microseconds, or Infinity if
   *   it never was.
   */
  readonly results: Float64Array;
}

export interface SavedGauges {
  readonly intervals: AppendList<GaugeInterval>;
  readonly results: Float64Array;
  readonly values: Float64Array;
  readonly sinceUs: Float64Array;
}

/**
 * Tracks gauges exactly between two samples. For each gauge, it records either the maximum or the first time at which a
 * condition holds, such as "queue length at least 40" or "queue length at most 0".
 *
 * Maxima and "at least" conditions are evaluated after every event. An "at most" condition is evaluated only after all
 * events at the same virtual time have run, because a gauge can dip between them. For example, the queue of a resumed
 * node can look empty until the requests that waited during the pause are delivered, one event at a time.
 */
export class GaugeTracker {
  readonly probes: readonly Probe[];
  #intervals: AppendList<GaugeInterval> = createAppendList();
  /**
   * These arrays have one entry for each tracked gauge of each node, in the order of `probes`:
   * - `#results`: the gauge's maximum since the last sample, or the first time since then at which it was in its
   *   `range`.
   * - `#values`: the gauge's latest reading.
   * - `#sinceUs`: the time of that reading.
   */
  #results: Float64Array;
  #values: Float64Array;
  #sinceUs: Float64Array;
  /**
   * Lists of indexes into `probes`, which has one entry for each tracked gauge of each node. The lists select all
   * gauges, the gauges of each node, and the gauges that the current event can affect.
   */
  readonly #all: readonly number[];
  readonly #byNode: readonly number[][];
  #affected: readonly number[] = [];

  constructor(probes: readonly Probe[], nodeCount: number) {
    this.probes = probes;
    this.#results = this.#emptyResults();
    this.#values = new Float64Array(probes.length);
    this.#sinceUs = new Float64Array(probes.length);
    this.#all = Array.from(probes.keys());
    this.#byNode = Array.from({ length: nodeCount }, () => []);
    probes.forEach(({ node }, index) => this.#byNode[node.id]!.push(index));
  }

  /** The records of the sampling intervals that have ended, in time order. */
  get intervals(): AppendList<GaugeInterval> {
    return this.#intervals;
  }

  /**
   * Accounts for the time since the last reading of each gauge that the next event can affect.
   *
   * @param node - The event's node. Undefined for a fault, which can affect any node.
   */
  beforeEvent(node: NodeId | undefined, nowUs: number): void {
    this.#affected = node === undefined ? this.#all : this.#byNode[node]!;
    for (const index of this.#affected) this.#results[index] = this.#resultUntil(index, nowUs, nowUs - 1);
  }

  afterEvent(nowUs: number): void {
    for (const index of this.#affected) {
      const value = this.#read(index, nowUs);
      const { range } = this.probes[index]!;
      if (range === undefined) this.#results[index] = Math.max(this.#results[index]!, value);
      else if (range.atMost === Infinity && value >= range.atLeast)
        this.#results[index] = Math.min(this.#results[index]!, nowUs);
    }
  }

  /**
   * Ends the current sampling interval at `endUs` and starts the next one. Must be called before any event at `endUs`
   * runs, because such events belong to the next interval.
   */
  closeInterval(endUs: number): void {
    this.beforeEvent(undefined, endUs);
    pushTo(this.#intervals, { endUs, results: this.#results });
    this.#results = this.#emptyResults();
    for (const index of this.#all) this.#read(index, endUs);
  }

  /**
   * Returns the results so far for the unfinished sampling interval, up to and including `nowUs`. For a gauge with a
   * `range`, the result is the first time at which it was in that range. For any other gauge, the result is its
   * maximum.
   */
  openResults(nowUs: number): Float64Array {
    return this.#results.map((_, index) => this.#resultUntil(index, nowUs, nowUs));
  }

  checkpoint(): SavedGauges {
    return {
      intervals: forkList(this.#intervals),
      results: this.#results.slice(),
      values: this.#values.slice(),
      sinceUs: this.#sinceUs.slice(),
    };
  }

  restore({ intervals, results, values, sinceUs }: SavedGauges): void {
    this.#intervals = forkList(intervals);
    this.#results = results.slice();
    this.#values = values.slice();
    this.#sinceUs = sinceUs.slice();
  }

  #emptyResults(): Float64Array {
    return Float64Array.from(this.probes, ({ range }) => (range === undefined ? 0 : Infinity));
  }

  #read(index: number, nowUs: number): number {
    this.#sinceUs[index] = nowUs;
    return (this.#values[index] = this.probes[index]!.read(nowUs));
  }

  /**
   * Returns one gauge's result, updated for the time since the gauge was last read. For a gauge with a `range`, the
   * result is the first time at which it was in that range. For any other gauge, the result is its maximum.
   *
   * @param nowUs - The current time. Used for the maximum of a gauge that rises with time, such as a message's age.
   * @param lastUs - The end of the period in which the node has had no event, inclusive. Just before an event, this is
   *   `nowUs - 1`.
   */
  #resultUntil(index: number, nowUs: number, lastUs: number): number {
    const probe = this.probes[index]!;
    const result = this.#results[index]!;
    const value = this.#values[index]!;
    const sinceUs = this.#sinceUs[index]!;
    if (lastUs < sinceUs) return result;
    if (probe.range !== undefined)
      return result < Infinity ? result : firstTimeInRange(probe, value, sinceUs, lastUs);
    const max = Math.max(result, value);
    return probe.isAge === true ? maxAge(probe, max, sinceUs - value, nowUs) : max;
  }
}

/**
 * Returns the highest age that an item, such as the oldest queued message, reached by `nowUs`, or `max` if that is
 * higher. If the item expired before `nowUs`, a binary search finds its age at that moment.
 *
 * @param max - The gauge's maximum so far.
 * @param originUs - The time at which the item's age was 0.
 */
function maxAge({ read }: Probe, max: number, originUs: number, nowUs: number): number {
  const isPresent = (timeUs: number): boolean => read(timeUs) === timeUs - originUs;
  const recordUs = originUs + max + 1;
  if (recordUs > nowUs || !isPresent(recordUs)) return max;
  if (isPresent(nowUs)) return nowUs - originUs;
  return max + countLeading(nowUs - recordUs, (us) => isPresent(recordUs + us));
}

/**
 * Returns the first time up to `lastUs` at which a gauge's value is between `range.atLeast` and `range.atMost`, or
 * Infinity if there is none.
 *
 * The gauge had `value` at `sinceUs`, and its node has had no event since. Without an event, a gauge stays constant or
 * falls, so a binary search can find the time.
 */
function firstTimeInRange(
  { node, range, read }: Probe,
  value: number,
  sinceUs: number,
  lastUs: number,
): number {
  const { atLeast, atMost } = range!;
  // A node that is down never satisfies `atMost`. A crash lowers a gauge such as a queue length by losing the work, not
  // by finishing it.
  if (value < atLeast || (atMost < Infinity && node.status === "down")) return Infinity;
  if (value <= atMost) return sinceUs;
  if (read(lastUs) > atMost) return Infinity;
  const timeUs = sinceUs + countLeading(lastUs - sinceUs, (us) => read(sinceUs + us) > atMost);
  return read(timeUs) >= atLeast ? timeUs : Infinity;
}
