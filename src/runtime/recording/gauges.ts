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
   * True if the gauge is an age in microseconds, such as the age of the oldest message, and so rises even while no
   * events occur. Without an event, an age may drop for only one reason: the oldest item expires at a fixed age, such
   * as a retention period.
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
  /** The indexes in `GaugeTracker.probes` of the gauges whose result is not `defaultResult`. */
  readonly probes: readonly number[];
  /**
   * The result of each of `probes`:
   * - For a gauge without a `range`, its maximum value in the interval.
   * - For a gauge with a `range`, the first time at which its value was in that range, in microseconds.
   */
  readonly results: readonly number[];
}

/** Returns the result of an interval in which a gauge stayed at 0 or, if it has a `range`, outside of that range. */
export function defaultResult({ range }: TrackedGauge): number {
  return range === undefined ? 0 : Infinity;
}

export interface SavedGauges {
  readonly intervals: AppendList<GaugeInterval>;
  readonly sizeBytes: number;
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
  /** The estimated memory use of `intervals`, in bytes. */
  sizeBytes = 0;
  #intervals: AppendList<GaugeInterval> = createAppendList();
  /**
   * These arrays have one entry for each tracked gauge of each node, in the order of `probes`:
   * - `#results`: what has been recorded since the last sample. For a gauge with a `range`, this is the first time at
   *   which its value was in that range. For any other gauge, it is the maximum value.
   * - `#values`: the gauge's latest reading.
   * - `#sinceUs`: the time of that reading.
   */
  #results: Float64Array;
  #values: Float64Array;
  #sinceUs: Float64Array;
  /**
   * Lists of tracked gauges, as indexes into `probes`:
   * - `#all`: every gauge.
   * - `#byNode`: the gauges of each node, by node ID.
   * - `#affected`: the gauges that the current event can change.
   */
  readonly #all: readonly number[];
  readonly #byNode: readonly number[][];
  readonly #affected: number[] = [];

  constructor(probes: readonly Probe[], nodeCount: number) {
    this.probes = probes;
    this.#results = Float64Array.from(probes, defaultResult);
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
   * Brings the recorded maximum (or first time in range) of a node's gauges up to date before an event changes them.
   * This is needed because a gauge, such as the age of a message, can also change between events.
   * Call it for each node that the event can change.
   */
  beforeChange(node: NodeId, nowUs: number): void {
    for (const index of this.#byNode[node]!) {
      this.#results[index] = this.#resultUntil(index, nowUs, nowUs - 1);
      this.#affected.push(index);
    }
  }

  afterEvent(nowUs: number): void {
    for (let index = this.#affected.pop(); index !== undefined; index = this.#affected.pop()) {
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
   *
   * @param nodes - The nodes to examine. The gauges of all others must be constant and silent (see `isSilent`).
   */
  closeInterval(endUs: number, nodes: readonly NodeId[]): void {
    const indexes = nodes.flatMap((node) => this.#byNode[node]!);
    const interval = this.#intervalOf(indexes, endUs, endUs - 1);
    pushTo(this.#intervals, interval);
    this.sizeBytes += 150 + 16 * interval.probes.length;
    for (const index of indexes) {
      this.#results[index] = defaultResult(this.probes[index]!);
      this.#read(index, endUs);
    }
  }

  /** Returns the results for the time from the last sample up to and including `nowUs`. */
  openInterval(nowUs: number): GaugeInterval {
    return this.#intervalOf(this.#all, nowUs, nowUs);
  }

  /** Whether a node's gauges have the default result in the open interval, and keep it if their values do not change. */
  isSilent(node: NodeId): boolean {
    return this.#byNode[node]!.every((index) => {
      const [probe, value] = [this.probes[index]!, this.#values[index]!];
      const { range } = probe;
      const isDefault = range === undefined ? value === 0 : value < range.atLeast || value > range.atMost;
      return isDefault && this.#results[index] === defaultResult(probe);
    });
  }

  checkpoint(): SavedGauges {
    return {
      intervals: forkList(this.#intervals),
      sizeBytes: this.sizeBytes,
      results: this.#results.slice(),
      values: this.#values.slice(),
      sinceUs: this.#sinceUs.slice(),
    };
  }

  restore({ intervals, sizeBytes, results, values, sinceUs }: SavedGauges): void {
    this.sizeBytes = sizeBytes;
    this.#intervals = forkList(intervals);
    this.#results = results.slice();
    this.#values = values.slice();
    this.#sinceUs = sinceUs.slice();
  }

  #intervalOf(indexes: readonly number[], endUs: number, lastUs: number): GaugeInterval {
    const [probes, results]: [number[], number[]] = [[], []];
    for (const index of indexes) {
      const result = this.#resultUntil(index, endUs, lastUs);
      if (result === defaultResult(this.probes[index]!)) continue;
      probes.push(index);
      results.push(result);
    }
    // `slice` drops the spare capacity.
    return { endUs, probes: probes.slice(), results: results.slice() };
  }

  #read(index: number, nowUs: number): number {
    this.#sinceUs[index] = nowUs;
    return (this.#values[index] = this.probes[index]!.read(nowUs));
  }

  /**
   * Returns the up-to-date value for `#results[index]`, taking into account how the gauge has changed since its last
   * reading. Its node must have had no event since that reading.
   *
   * @param nowUs - The current time. An age gauge is followed up to this time to find its maximum.
   * @param lastUs - The last instant to examine for any other gauge. Just before an event, this is `nowUs - 1`, because
   *   the event may change the gauge's value at `nowUs`.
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
 * Returns the maximum of an age gauge, such as the age of the oldest queued message, up to `nowUs`.
 *
 * The age peaks at `nowUs` unless the item expired earlier. An expiry is not an event, so its time is unknown and is
 * found by a binary search over the gauge's readings.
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
 * Returns the first time from `sinceUs` to `lastUs` at which a gauge's value is in its target `range`, or Infinity if
 * there is none. `value` is the gauge's value at `sinceUs`.
 *
 * The node had no event in this period. Gauges that have a `range`, such as queue lengths, rise only at events, so a
 * binary search can find the time.
 */
function firstTimeInRange(
  { node, range, read }: Probe,
  value: number,
  sinceUs: number,
  lastUs: number,
): number {
  const { atLeast, atMost } = range!;
  // A condition with an upper bound, such as "queue length at most 0", is never met while the node is down. A crash
  // empties the queue by losing the work, not by finishing it.
  if (value < atLeast || (atMost < Infinity && node.status === "down")) return Infinity;
  if (value <= atMost) return sinceUs;
  if (read(lastUs) > atMost) return Infinity;
  const timeUs = sinceUs + countLeading(lastUs - sinceUs, (us) => read(sinceUs + us) > atMost);
  return read(timeUs) >= atLeast ? timeUs : Infinity;
}
