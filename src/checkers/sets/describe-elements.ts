import { percentile } from "../../base/index.ts";
import type { Operation, Value } from "../../history/index.ts";
import { describeQueue } from "./describe-queue.ts";
import { ElementColumns } from "./element-columns.ts";
import { elementsOf, toSetHistory, type SetHistory } from "./set-history.ts";

/**
 * What became of an element.
 *
 * - `stable`: from some moment on every read has it.
 * - `lost`: it was known to be there, and from some moment on no read has it.
 * - `never-read`: no read began after it was known to be there, or nobody knows whether it was added.
 * - `taken`: it came out of the queue that it was put into.
 * - `unexpected`: it was read, and nobody added it.
 */
export type ElementOutcome = "stable" | "taken" | "lost" | "never-read" | "unexpected";

/** An element with places, as indexes of operations, and times where the history has them. */
export interface ElementStory {
  readonly key?: string;
  readonly element: Value;
  readonly outcome: ElementOutcome;
  readonly add?: number;
  /** The read that was answered first with it, the last one that began and had it, and the last one that began and lacked it. */
  readonly firstRead?: number;
  readonly lastRead?: number;
  readonly lastMissing?: number;
  /** It is stable, and a read lacked it that began when it was known to be there. */
  readonly isStale: boolean;
  /** The read with which it came back, after others had had it and then lacked it. */
  readonly returned?: number;
  /** A read that returned it more than once. */
  readonly duplicated?: number;
  /** From when it was known to be there until every read that began had it, or until none had. */
  readonly latencyUs?: number;
}

/** Counts of elements, and the story of each of which there is more to tell than that it was there from the beginning. */
export interface ElementsReport {
  readonly attempted: number;
  readonly acknowledged: number;
  readonly stable: number;
  readonly taken: number;
  readonly stale: number;
  readonly lost: number;
  readonly neverRead: number;
  readonly unexpected: number;
  readonly returned: number;
  readonly duplicated: number;
  /** Least, median, 95%, 99% and greatest latency of elements that are stable, and of those that were lost. */
  readonly stableLatenciesUs?: readonly number[];
  readonly lostLatenciesUs?: readonly number[];
  /** In order of keys and adds. */
  readonly elements: readonly ElementStory[];
}

const READS = ["read", "get"];

/**
 * When each element of a set became visible, was lost or came back: the analysis that Jepsen calls set-full. An element is **known** to be
 * there from the completion of its add, or of the first read that had it, whichever came first. Of queues: what went in and what came out.
 */
export function describeElements(operations: readonly Operation[]): ElementsReport {
  if (operations.some(({ f }) => f === "enqueue" || f === "dequeue" || f === "drain"))
    return describeQueue(operations);
  const history = toSetHistory(operations, ({ f }) => READS.includes(f));
  const columns = new ElementColumns(history);
  const stories: ElementStory[] = [];
  const latencies = { stable: [] as number[], lost: [] as number[] };
  const counts = {
    stable: 0,
    taken: 0,
    stale: 0,
    lost: 0,
    neverRead: 0,
    unexpected: 0,
    returned: 0,
    duplicated: 0,
  };
  let attempted = 0;
  let acknowledged = 0;
  const { layout, startOf, adds } = history;
  for (let key = 0; key < layout.keys; key++) {
    for (let place = startOf[key]!; place < startOf[key + 1]!; place++) {
      const outcome = columns.outcomeOf(place);
      const latencyUs = columns.latencyOf(place, outcome);
      const isStale = columns.isStale(place, outcome);
      if (outcome !== "unexpected") attempted++;
      if (adds[place]! >= 0 && layout.operations[adds[place]!]!.type === "ok") acknowledged++;
      counts[outcome === "never-read" ? "neverRead" : outcome]++;
      if (isStale) counts.stale++;
      if (columns.returned[place]! >= 0) counts.returned++;
      if (columns.duplicated.has(place)) counts.duplicated++;
      if (latencyUs !== undefined) latencies[outcome === "lost" ? "lost" : "stable"].push(latencyUs);
      const isPlain =
        outcome === "stable" && !isStale && columns.returned[place]! < 0 && !columns.duplicated.has(place);
      if (!isPlain) stories.push(toStory(history, columns, place, outcome, isStale, latencyUs));
    }
  }
  return {
    attempted,
    acknowledged,
    ...counts,
    ...(latencies.stable.length === 0 ? {} : { stableLatenciesUs: quantiles(latencies.stable) }),
    ...(latencies.lost.length === 0 ? {} : { lostLatenciesUs: quantiles(latencies.lost) }),
    elements: stories,
  };
}

function toStory(
  { layout, adds }: SetHistory,
  columns: ElementColumns,
  place: number,
  outcome: ElementOutcome,
  isStale: boolean,
  latencyUs: number | undefined,
): ElementStory {
  const { firstRead, lastRead, lastMissing, returned, duplicated } = columns;
  const some = (name: string, operation: number | undefined): object =>
    operation === undefined || operation < 0 ? {} : { [name]: layout.operations[operation]!.index };
  const add = layout.operations[adds[place]!];
  const reader = layout.operations[firstRead[place]!];
  const { key } = (add ?? reader)!;
  return {
    ...(key === undefined ? {} : { key }),
    element: add === undefined ? columns.valueOf(place, elementsOf(reader!)) : add.input,
    outcome,
    ...some("add", adds[place]),
    ...some("firstRead", firstRead[place]),
    ...some("lastRead", lastRead[place]),
    ...some("lastMissing", lastMissing[place]),
    isStale,
    ...some("returned", returned[place]),
    ...some("duplicated", duplicated.get(place)),
    ...(latencyUs === undefined ? {} : { latencyUs }),
  };
}

function quantiles(values: readonly number[]): number[] {
  const sorted = values.toSorted((a, b) => a - b);
  return [0, 0.5, 0.95, 0.99, 1].map((fraction) => percentile(sorted, fraction));
}
