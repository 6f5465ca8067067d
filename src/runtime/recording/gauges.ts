import { countLeading, createAppendList, forkList, pushTo, type AppendList } from "../../base/index.ts";
import type { Node } from "../node/node.ts";
import type { NodeId } from "../program/program.ts";

/** A gauge that is tracked at every event, because periodic samples would miss the values between them. */
export interface TrackedGauge {
  /** The name of a `SampleColumn`. Unless `isAge` is set, the value must not rise between two events of a node. */
  readonly measure: string;
  /**
   * True if the gauge is an age in µs, which rises with time. An age may drop without an event, but only on reaching a
   * fixed limit, such as a retention period.
   */
  readonly isAge?: boolean | undefined;
  /**
   * If set, the result is the first time at which the gauge is in this inclusive range. Otherwise, the result is the
   * maximum.
   */
  readonly range?: { readonly atLeast: number; readonly atMost: number } | undefined;
}

/** A tracked gauge of one node. */
export interface Probe extends TrackedGauge {
  readonly node: Node;
  readonly read: (nowUs: number) => number;
}

/** The results from the end of the previous interval until `endUs`, exclusive. */
export interface GaugeInterval {
  readonly endUs: number;
  /**
   * For each probe, either a maximum or a time in microseconds. The time is Infinity if the gauge was never in its
   * range.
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
 * Records the exact maxima and first-crossing times of gauges for each interval between two samples.
 *
 * Maxima and `atLeast` bounds are evaluated after every event. An `atMost` bound is evaluated only after the last event
 * at each virtual time, because intermediate values can be transient. For example, a resumed node moves the requests
 * that waited for it into its own queue one event at a time.
 */
export class GaugeTracker {
  readonly probes: readonly Probe[];
  #intervals: AppendList<GaugeInterval> = createAppendList();
  /**
   * Indexed by probe. `#results` holds the result of the open interval, `#values` the latest value, and `#sinceUs` the
   * time of that value.
   */
  #results: Float64Array;
  #values: Float64Array;
  #sinceUs: Float64Array;
  /** Lists of probe indexes: all probes, the probes of each node, and the probes that the current event can affect. */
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

  /** The closed intervals, in time order. */
  get intervals(): AppendList<GaugeInterval> {
    return this.#intervals;
  }

  /** `node` is undefined for a fault, which can affect any node. */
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

  /** Ends the open interval, before any event at `endUs`. */
  closeInterval(endUs: number): void {
    this.beforeEvent(undefined, endUs);
    pushTo(this.#intervals, { endUs, results: this.#results });
    this.#results = this.#emptyResults();
    for (const index of this.#all) this.#read(index, endUs);
  }

  /** Returns the results of the open interval up to and including `nowUs`. */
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
   * Returns a probe's result, updated to cover the time since the probe was last read. Assumes that the node's state
   * did not change between that reading and `lastUs`.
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
 * Returns the greater of `max` and the highest age that an item created at `originUs` reaches. The item ages until
 * `nowUs`, or until it expires if that is earlier.
 */
function maxAge({ read }: Probe, max: number, originUs: number, nowUs: number): number {
  const isPresent = (timeUs: number): boolean => read(timeUs) === timeUs - originUs;
  const recordUs = originUs + max + 1;
  if (recordUs > nowUs || !isPresent(recordUs)) return max;
  if (isPresent(nowUs)) return nowUs - originUs;
  return max + countLeading(nowUs - recordUs, (us) => isPresent(recordUs + us));
}

/**
 * Returns the first time up to `lastUs` at which a gauge is in its range, or Infinity. The gauge had `value` at
 * `sinceUs` and can only fall after that.
 */
function firstTimeInRange(
  { node, range, read }: Probe,
  value: number,
  sinceUs: number,
  lastUs: number,
): number {
  const { atLeast, atMost } = range!;
  // A node that is down never satisfies an upper bound, because a crash empties it without finishing its work.
  if (value < atLeast || (atMost < Infinity && node.status === "down")) return Infinity;
  if (value <= atMost) return sinceUs;
  if (read(lastUs) > atMost) return Infinity;
  const timeUs = sinceUs + countLeading(lastUs - sinceUs, (us) => read(sinceUs + us) > atMost);
  return read(timeUs) >= atLeast ? timeUs : Infinity;
}
