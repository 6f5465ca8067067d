import { percentile } from "../../base/index.ts";
import { toCanonicalJson, type Operation, type Value } from "../../history/index.ts";
import { ElementColumns } from "./element-columns.ts";
import { elementsOf, toSetHistory, type SetHistory } from "./set-history.ts";
import { expandDrains } from "../models/queue.ts";

/**
 * What happened to an element of a set or queue. A set element is known to be present once its add is acknowledged or a
 * read returns it.
 *
 * - `stable`: after some point, every read contains it.
 * - `lost`: it was known to be present, and after some point no read contains it.
 * - `never-read`: the reads show neither that it is stable nor that it is lost. For example, it was added after the
 *   last read, or its add timed out and no read returned it.
 * - `taken`: it was enqueued and then dequeued.
 * - `unexpected`: it was read but never added.
 */
export type ElementOutcome = "stable" | "taken" | "lost" | "never-read" | "unexpected";

/** The history of one element, with operation indexes and, if the history has timestamps, its latency. */
export interface ElementHistory {
  readonly key?: string;
  readonly element: Value;
  readonly outcome: ElementOutcome;
  readonly add?: number;
  /**
   * Operation indexes of three reads:
   *
   * - `firstRead`: the first to complete among the reads that contained the element.
   * - `lastRead`: the last to be invoked among the reads that contained it.
   * - `lastMissing`: the last to be invoked among the reads that lacked it.
   */
  readonly firstRead?: number;
  readonly lastRead?: number;
  readonly lastMissing?: number;
  /**
   * Whether the element became visible late: its outcome is `stable`, but some read missed it after it was known to be
   * present. An element is known to be present once its add is acknowledged or a read returns it.
   */
  readonly isStale: boolean;
  /**
   * If the element disappeared and reappeared, the operation index of the read in which it reappeared. For example, if
   * successive reads return {a}, {} and {a}, this is the third read.
   */
  readonly reappeared?: number;
  /** A read that returned the element more than once. */
  readonly duplicated?: number;
  /**
   * How long the element took to become permanently visible or permanently lost. Measured from the add's
   * acknowledgment, or from the first read that returned the element if that was earlier, to:
   *
   * - For a `stable` element, the start of the last read that lacked it.
   * - For a `lost` element, the start of the last read that contained it.
   *
   * The value is 0 if the element became visible or was lost right away.
   */
  readonly latencyUs?: number;
}

/** Element counts by outcome, with details for each element that had anything other than a normal outcome. */
export interface ElementsReport {
  readonly attempted: number;
  readonly acknowledged: number;
  readonly stable: number;
  readonly taken: number;
  readonly stale: number;
  readonly lost: number;
  readonly neverRead: number;
  readonly unexpected: number;
  readonly reappeared: number;
  readonly duplicated: number;
  /**
   * The minimum, median, p95, p99 and maximum of the time from when an element was first known to be present until
   * reads always contained it (stable elements) or never contained it again (lost elements).
   */
  readonly stableLatenciesUs?: readonly number[];
  readonly lostLatenciesUs?: readonly number[];
  /**
   * The elements that were lost, unexpected, never read, stale or duplicated, or that reappeared. Ordered by key and
   * then by when the add was invoked.
   */
  readonly elements: readonly ElementHistory[];
}

const READS = ["read", "get"];

/**
 * Reports when each element of a set became visible, was lost or reappeared, like Jepsen's set-full checker. An element
 * is known to be present once its add completes or a read that contains it completes, whichever is first. For queues,
 * reports which elements were enqueued and dequeued.
 */
export function describeElements(operations: readonly Operation[]): ElementsReport {
  if (operations.some(({ f }) => f === "enqueue" || f === "dequeue" || f === "drain"))
    return describeQueue(operations);
  const history = toSetHistory(operations, ({ f }) => READS.includes(f));
  const columns = new ElementColumns(history);
  const histories: ElementHistory[] = [];
  const latencies = { stable: [] as number[], lost: [] as number[] };
  const counts = {
    stable: 0,
    taken: 0,
    stale: 0,
    lost: 0,
    neverRead: 0,
    unexpected: 0,
    reappeared: 0,
    duplicated: 0,
  };
  let attempted = 0;
  let acknowledged = 0;
  const { layout, startOf, adds } = history;
  for (let key = 0; key < layout.keys; key++) {
    for (let elementIndex = startOf[key]!; elementIndex < startOf[key + 1]!; elementIndex++) {
      const outcome = columns.outcomeOf(elementIndex);
      const latencyUs = columns.latencyOf(elementIndex, outcome);
      const isStale = columns.isStale(elementIndex, outcome);
      if (outcome !== "unexpected") attempted++;
      if (adds[elementIndex]! >= 0 && layout.operations[adds[elementIndex]!]!.type === "ok") acknowledged++;
      counts[outcome === "never-read" ? "neverRead" : outcome]++;
      if (isStale) counts.stale++;
      if (columns.reappeared[elementIndex]! >= 0) counts.reappeared++;
      if (columns.duplicated.has(elementIndex)) counts.duplicated++;
      if (latencyUs !== undefined) latencies[outcome === "lost" ? "lost" : "stable"].push(latencyUs);
      const isPlain =
        outcome === "stable" &&
        !isStale &&
        columns.reappeared[elementIndex]! < 0 &&
        !columns.duplicated.has(elementIndex);
      if (!isPlain)
        histories.push(toElementHistory(history, columns, elementIndex, outcome, isStale, latencyUs));
    }
  }
  return {
    attempted,
    acknowledged,
    ...counts,
    ...(latencies.stable.length === 0 ? {} : { stableLatenciesUs: quantiles(latencies.stable) }),
    ...(latencies.lost.length === 0 ? {} : { lostLatenciesUs: quantiles(latencies.lost) }),
    elements: histories,
  };
}

function toElementHistory(
  { layout, adds }: SetHistory,
  columns: ElementColumns,
  elementIndex: number,
  outcome: ElementOutcome,
  isStale: boolean,
  latencyUs: number | undefined,
): ElementHistory {
  const { firstRead, lastRead, lastMissing, reappeared, duplicated } = columns;
  const optionalIndex = (name: string, operation: number | undefined): object =>
    operation === undefined || operation < 0 ? {} : { [name]: layout.operations[operation]!.index };
  const add = layout.operations[adds[elementIndex]!];
  const reader = layout.operations[firstRead[elementIndex]!];
  const { key } = (add ?? reader)!;
  return {
    ...(key === undefined ? {} : { key }),
    element: add === undefined ? columns.valueOf(elementIndex, elementsOf(reader!)) : add.input,
    outcome,
    ...optionalIndex("add", adds[elementIndex]),
    ...optionalIndex("firstRead", firstRead[elementIndex]),
    ...optionalIndex("lastRead", lastRead[elementIndex]),
    ...optionalIndex("lastMissing", lastMissing[elementIndex]),
    isStale,
    ...optionalIndex("reappeared", reappeared[elementIndex]),
    ...optionalIndex("duplicated", duplicated.get(elementIndex)),
    ...(latencyUs === undefined ? {} : { latencyUs }),
  };
}

function quantiles(values: readonly number[]): number[] {
  const sorted = values.toSorted((a, b) => a - b);
  return [0, 0.5, 0.95, 0.99, 1].map((fraction) => percentile(sorted, fraction));
}

interface QueueElement {
  readonly key: string | undefined;
  readonly element: Value;
  readonly enqueues: number[];
  readonly dequeues: number[];
  /** The number of acknowledged enqueues. */
  acknowledged: number;
}

/**
 * Compares enqueued and dequeued elements, like Jepsen's total-queue checker. An element is lost if it was
 * acknowledged, was never dequeued, and the queue was found empty after the last enqueue. It is duplicated if it was
 * dequeued more often than it was enqueued.
 */
function describeQueue(operations: readonly Operation[]): ElementsReport {
  const { queueElements, isDrained } = collect(expandDrains(operations));
  const counts = { taken: 0, lost: 0, neverRead: 0, unexpected: 0, duplicated: 0 };
  const elements: ElementHistory[] = [];
  for (const queueElement of queueElements) {
    const outcome = outcomeOf(queueElement, isDrained(queueElement.key));
    const { key, element, enqueues, dequeues } = queueElement;
    const surplus = enqueues.length === 0 ? undefined : dequeues[enqueues.length];
    // Classify each enqueue of this value as taken, lost or never read, so that the three counts add up to the number
    // of attempted enqueues. For example, a value enqueued twice and dequeued once adds 1 to `taken` and 1 to either
    // `lost` or `neverRead`.
    const taken = Math.min(enqueues.length, dequeues.length);
    const lost = outcome === "lost" ? queueElement.acknowledged - taken : 0;
    counts.taken += taken;
    counts.lost += lost;
    counts.neverRead += enqueues.length - taken - lost;
    if (outcome === "unexpected") counts.unexpected++;
    if (surplus !== undefined) counts.duplicated++;
    if (outcome === "taken" && surplus === undefined) continue;
    elements.push({
      ...(key === undefined ? {} : { key }),
      element,
      outcome,
      ...(enqueues.length === 0 ? {} : { add: enqueues[0]! }),
      ...(dequeues.length === 0 ? {} : { firstRead: dequeues[0]!, lastRead: dequeues.at(-1)! }),
      isStale: false,
      ...(surplus === undefined ? {} : { duplicated: surplus }),
    });
  }
  return {
    attempted: queueElements.reduce((sum, { enqueues }) => sum + enqueues.length, 0),
    acknowledged: queueElements.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    stable: 0,
    stale: 0,
    reappeared: 0,
    ...counts,
    elements,
  };
}

function outcomeOf({ enqueues, dequeues, acknowledged }: QueueElement, isDrained: boolean): ElementOutcome {
  if (enqueues.length === 0) return "unexpected";
  if (acknowledged > dequeues.length && isDrained) return "lost";
  return dequeues.length === 0 ? "never-read" : "taken";
}

function collect(operations: readonly Operation[]): {
  queueElements: QueueElement[];
  isDrained: (key: string | undefined) => boolean;
} {
  const queueElements = new Map<string, QueueElement>();
  const lastEnqueue = new Map<string | undefined, number>();
  const lastEmpty = new Map<string | undefined, number>();
  for (const { f, key, type, input, output, index, invokeEntry, completeEntry } of operations) {
    if (type === "fail" || (f !== "enqueue" && f !== "dequeue")) continue;
    if (f === "dequeue" && output === null) {
      if (type === "ok") lastEmpty.set(key, Math.max(lastEmpty.get(key) ?? -1, invokeEntry));
      continue;
    }
    const element = f === "enqueue" ? input : output;
    const name = `${key ?? ""} ${toCanonicalJson(element)}`;
    const queueElement = queueElements.get(name) ?? {
      key,
      element,
      enqueues: [],
      dequeues: [],
      acknowledged: 0,
    };
    queueElements.set(name, queueElement);
    if (f === "dequeue") {
      queueElement.dequeues.push(index);
      continue;
    }
    queueElement.enqueues.push(index);
    if (type === "ok") queueElement.acknowledged++;
    lastEnqueue.set(key, Math.max(lastEnqueue.get(key) ?? -1, invokeEntry, completeEntry));
  }
  return {
    queueElements: Array.from(queueElements.values()),
    isDrained: (key) => (lastEmpty.get(key) ?? -1) > (lastEnqueue.get(key) ?? -1),
  };
}
