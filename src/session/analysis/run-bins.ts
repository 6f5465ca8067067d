import { countLeading, percentile } from "../../base/index.ts";
import type { RunInfo, TagInfo } from "../api.ts";
import { copyIntoLarger } from "./trace/columns.ts";
import { isDrop, isMessage } from "../../runtime/index.ts";
import { NO_CAUSE } from "../../kernel/index.ts";
import type { Outcome } from "./trace/operations.ts";
import type { RunData } from "./run-data.ts";

export type MessageFamily = Exclude<TagInfo["family"], "timer">;
export const MESSAGE_FAMILIES: readonly MessageFamily[] = ["append", "vote", "client", "other"];
export type Completion = Exclude<Outcome, "open">;

/** Number of records to process between deadline checks. */
const BATCH_SIZE = 8_192;

/**
 * Binned data for a run's charts. Retains every operation's latency and every event's change in the number of messages
 * in flight, so quantiles and peaks are exact.
 */
export class RunBins {
  readonly bins: TimeBins;
  readonly #untilUs: number;
  /** Message counts by send time, including messages still pending at the end of the run. */
  readonly sent: Readonly<Record<MessageFamily, BinCounter>>;
  readonly lost: BinCounter;
  readonly completed: Readonly<Record<Completion, BinCounter>>;
  readonly #ended: BinCounter;
  readonly #latencies: number[][];
  /** Index of the slowest operation completed in each bin, or -1 if none. */
  readonly #slowest: Int32Array;
  readonly #slowestUs: Float64Array;
  readonly #maxTermByBin: Float64Array;
  readonly #roleEventByBin: Int32Array;
  readonly #data: RunData;
  readonly #families: readonly TagInfo["family"][];
  readonly #nodes: number;
  readonly #phasesRead: number[];
  readonly #peakInFlight: Float64Array;
  /**
   * For each trace record, the net change in the number of messages in flight: the messages that the event sent, minus
   * 1 if the event is a delivery or a drop.
   */
  #netSent = new Int32Array(0);
  /** The number of messages for which the trace has no sending event (`NO_CAUSE`). They count as sent at time 0. */
  #sentAtStart = 0;
  /**
   * The first time bin of `#peakInFlight` that must be recomputed. New data can change old bins, because a message
   * appears in the trace only when it is delivered or dropped. For example, a message that is sent in bin 3 and
   * delivered in bin 5 makes bins 3 to 5 stale.
   */
  #firstStaleBin = 0;
  #records = 0;
  #completions = 0;
  #pending = 0;
  #isSorted = true;

  constructor(info: RunInfo, data: RunData) {
    this.bins = timeBins(info.untilUs);
    this.#untilUs = info.untilUs;
    const { count } = this.bins;
    const counter = (): BinCounter => new BinCounter(count);
    this.sent = { append: counter(), vote: counter(), client: counter(), other: counter() };
    this.completed = { ok: counter(), fail: counter(), info: counter() };
    this.lost = counter();
    this.#ended = counter();
    this.#peakInFlight = new Float64Array(count);
    this.#latencies = Array.from({ length: count }, () => []);
    this.#slowest = new Int32Array(count).fill(-1);
    this.#slowestUs = new Float64Array(count);
    this.#maxTermByBin = new Float64Array(count);
    this.#roleEventByBin = new Int32Array(count).fill(-1);
    this.#data = data;
    this.#families = info.tags.map(({ family }) => family);
    this.#nodes = info.nodes.length;
    this.#phasesRead = new Array<number>(this.#nodes).fill(0);
  }

  /**
   * Processes the run data added since the last call, stopping early if `shouldYield` returns true. Returns whether all
   * data has been processed.
   */
  extend(shouldYield: () => boolean): boolean {
    const { columns, keyEvents, pending } = this.#data;
    const completions = keyEvents.count("operation");
    if (this.#netSent.length < columns.length)
      this.#netSent = copyIntoLarger(this.#netSent, new Int32Array(columns.length * 2));
    while (this.#records < columns.length) {
      if (shouldYield()) return false;
      const end = Math.min(columns.length, this.#records + BATCH_SIZE);
      while (this.#records < end) this.#addRecord(this.#records++);
    }
    while (this.#pending < pending.length) {
      const { tag, cause } = pending[this.#pending++]!;
      this.#addSend(tag, cause, 0);
    }
    while (this.#completions < completions) {
      if (shouldYield()) return false;
      const end = Math.min(completions, this.#completions + BATCH_SIZE);
      while (this.#completions < end)
        this.#addCompletion(keyEvents.valueAt("operation", this.#completions++));
    }
    for (let node = 0; node < this.#nodes; node++) this.#addPhases(node);
    return true;
  }

  /** Fraction of the available run data that has been processed, in [0, 1]. */
  get progress(): number {
    const { columns, keyEvents } = this.#data;
    const all = columns.length + keyEvents.count("operation");
    return all === 0 ? 1 : (this.#records + this.#completions) / all;
  }

  /** Returns the given latency quantile of a bin in microseconds, or null if no operation completed in it. */
  latency(bin: number, fraction: number): number | null {
    if (!this.#isSorted) for (const list of this.#latencies) list.sort((a, b) => a - b);
    this.#isSorted = true;
    const latencies = this.#latencies[bin]!;
    return latencies.length === 0 ? null : percentile(latencies, fraction);
  }

  /** Converts counts to rates per second. The last bin is shorter if the run ends inside it. */
  perSecond({ counts }: BinCounter): Float64Array {
    const { widthUs } = this.bins;
    return counts.map(
      (count, bin) => (count * 1e6) / Math.max(1, Math.min(widthUs, this.#untilUs - bin * widthUs)),
    );
  }

  slowestOperation(bin: number): number {
    return this.#slowest[bin]!;
  }

  /**
   * Returns the peak number of messages in flight for each time bin. The peak includes the messages that were already
   * in flight when the bin began.
   */
  peakInFlight(): Float64Array {
    const { timeUs } = this.#data.columns;
    const binAt = (record: number): number => binOf(this.bins, timeUs[record]!);
    let record = countLeading(this.#records, (at) => binAt(at) < this.#firstStaleBin);
    let atStart = 0;
    for (let bin = 0; bin < this.bins.count; bin++) {
      if (bin >= this.#firstStaleBin) {
        let count = atStart + (bin === 0 ? this.#sentAtStart : 0);
        let peak = count;
        for (; record < this.#records && binAt(record) === bin; record++)
          peak = Math.max(peak, (count += this.#netSent[record]!));
        this.#peakInFlight[bin] = peak;
      }
      for (const family of MESSAGE_FAMILIES) atStart += this.sent[family].counts[bin]!;
      atStart -= this.#ended.counts[bin]!;
    }
    this.#firstStaleBin = this.bins.count;
    return this.#peakInFlight.slice();
  }

  /** Returns the highest term that any node has reached by the end of each bin. */
  terms(): Float64Array {
    const terms = new Float64Array(this.bins.count);
    let highest = 0;
    for (let bin = 0; bin < terms.length; bin++) {
      highest = Math.max(highest, this.#maxTermByBin[bin]!);
      terms[bin] = highest;
    }
    return terms;
  }

  /** Describes the most recent leader change as of the end of a bin, such as `n3 leads`. */
  leader(bin: number): string {
    const { keyEvents } = this.#data;
    const endUs = (bin + 1) * this.bins.widthUs;
    let rank = keyEvents.rankAfter("leader", endUs) - 1;
    // An event exactly on the boundary belongs to the next bin.
    while ((keyEvents.at("leader", rank)?.timeUs ?? -Infinity) >= endUs) rank--;
    return keyEvents.at("leader", rank)?.text ?? "";
  }

  /** Returns the event of the last role change in a bin, or -1 if none. */
  roleEvent(bin: number): number {
    return this.#roleEventByBin[bin]!;
  }

  #addRecord(record: number): void {
    const { columns } = this.#data;
    const kind = columns.kind[record]!;
    if (!isMessage(kind)) return;
    this.#addSend(columns.tag[record]!, columns.causeOf(record), record);
    const endBin = binOf(this.bins, columns.timeUs[record]!);
    this.#ended.add(endBin, record);
    this.#netSent[record]!--;
    if (isDrop(kind)) this.lost.add(endBin, record);
  }

  /**
   * Counts a message in the bin of its send time.
   *
   * @param cause - The trace index of the event that sent the message. Clicking the bin in the chart goes to the
   *   earliest such event.
   * @param record - The trace index to go to instead if the message has no sending event. It is the index of the
   *   message's delivery or drop, or 0 if the message is still in flight.
   */
  #addSend(tag: number, cause: number, record: number): void {
    const family = this.#families[tag] ?? "other";
    const sentUs = cause === NO_CAUSE ? 0 : this.#data.columns.timeUs[cause]!;
    const counter = family === "timer" ? this.sent.other : this.sent[family];
    const bin = binOf(this.bins, sentUs);
    counter.add(bin, cause === NO_CAUSE ? record : cause);
    if (cause === NO_CAUSE) this.#sentAtStart++;
    else this.#netSent[cause]!++;
    this.#firstStaleBin = Math.min(this.#firstStaleBin, bin);
  }

  #addCompletion(index: number): void {
    const { completeUs, invokeUs, completeEvent, outcome } = this.#data.operations.all[index]!;
    if (outcome === "open") return;
    const bin = binOf(this.bins, completeUs);
    const tookUs = completeUs - invokeUs;
    this.completed[outcome].add(bin, completeEvent);
    this.#latencies[bin]!.push(tookUs);
    this.#isSorted = false;
    if (this.#slowest[bin]! >= 0 && tookUs <= this.#slowestUs[bin]!) return;
    this.#slowest[bin] = index;
    this.#slowestUs[bin] = tookUs;
  }

  #addPhases(node: number): void {
    const phases = this.#data.nodes.phases(node);
    for (let at = this.#phasesRead[node]!; at < phases.length; at++) {
      const { timeUs, term, event } = phases[at]!;
      const bin = binOf(this.bins, timeUs);
      this.#maxTermByBin[bin] = Math.max(this.#maxTermByBin[bin]!, term);
      this.#roleEventByBin[bin] = Math.max(this.#roleEventByBin[bin]!, event);
    }
    this.#phasesRead[node] = phases.length;
  }
}

/**
 * The division of a run into time bins for charts. All bins have the same width, which is 1, 2 or 5 times a power of
 * ten, such as 200 ms. The last bin may extend past the end of the run.
 */
export interface TimeBins {
  readonly widthUs: number;
  readonly count: number;
}

/** More bins would be too narrow to display. */
const MAX_BINS = 150;

export function timeBins(untilUs: number): TimeBins {
  const atLeast = Math.max(1, untilUs / MAX_BINS);
  const decade = 10 ** Math.floor(Math.log10(atLeast));
  const widthUs = [1, 2, 5, 10].map((step) => step * decade).find((width) => width >= atLeast)!;
  return { widthUs, count: Math.max(1, Math.ceil(untilUs / widthUs)) };
}

/** Returns the bin that contains a time. Times outside the run are clamped to the first or last bin. */
export function binOf({ widthUs, count }: TimeBins, us: number): number {
  return Math.min(count - 1, Math.max(0, Math.floor(us / widthUs)));
}

/** Counts occurrences per bin and tracks the first event in each. */
export class BinCounter {
  readonly counts: Float64Array;
  readonly #first: Int32Array;
  total = 0;

  constructor(bins: number) {
    this.counts = new Float64Array(bins);
    this.#first = new Int32Array(bins).fill(-1);
  }

  add(bin: number, event: number): void {
    this.counts[bin]!++;
    this.total++;
    const first = this.#first[bin]!;
    if (first < 0 || event < first) this.#first[bin] = event;
  }

  /** Returns the first event in a bin, or -1 if none. */
  firstEvent(bin: number): number {
    return this.#first[bin] ?? -1;
  }
}
