import type { JudgedOperation } from "../../../judge/index.ts";

/** Operations that are drawn on one line. */
export interface CallerLane {
  readonly callers: readonly string[];
  /** In order of invocation. */
  readonly operations: readonly JudgedOperation[];
}

/** So many callers have a lane each. */
const MOST_ALONE = 12;

/** The name of a lane lists at most this many callers, which is more than a wide window shows. */
const MAX_NAMED = 30;

/** n2 comes before n10. */
const names = new Intl.Collator("en", { numeric: true });

/**
 * Lanes for the callers of a history, in the order of their names. Many callers share lanes where one began after another had ended:
 * in Jepsen's histories a process that does not know its answer is replaced by a new one.
 */
export function laneByCaller(operations: readonly JudgedOperation[]): readonly CallerLane[] {
  const byCaller = new Map<string, JudgedOperation[]>();
  for (const operation of operations) {
    const own = byCaller.get(operation.caller);
    if (own === undefined) byCaller.set(operation.caller, [operation]);
    else own.push(operation);
  }
  const alone = Array.from(byCaller, ([caller, own]) => ({ callers: [caller], operations: own }));
  const lanes = alone.length <= MOST_ALONE ? alone : shareLanes(alone);
  return lanes.toSorted((one, other) => names.compare(one.callers[0]!, other.callers[0]!));
}

function shareLanes(alone: readonly CallerLane[]): readonly CallerLane[] {
  const lanes: { callers: string[]; operations: JudgedOperation[]; end: number }[] = [];
  for (const { callers, operations } of alone) {
    const begin = operations[0]!.invokeEntry;
    // The one that ended last: the new caller most likely stands in for it.
    const lane = lanes
      .filter(({ end }) => end < begin)
      .reduce<(typeof lanes)[number] | undefined>(
        (a, b) => (a !== undefined && a.end > b.end ? a : b),
        undefined,
      );
    const end = endOf(operations.at(-1)!);
    if (lane === undefined) {
      lanes.push({ callers: [...callers], operations: [...operations], end });
      continue;
    }
    lane.callers.push(...callers);
    for (const operation of operations) lane.operations.push(operation);
    lane.end = end;
  }
  return lanes;
}

const endOf = ({ completeEntry }: JudgedOperation): number => (completeEntry < 0 ? Infinity : completeEntry);

/** `alice`, `process 0, 5, 10`. */
export function laneName({ callers }: CallerLane): string {
  const [first = "", ...others] = callers.slice(0, MAX_NAMED);
  const word = /^(.*\D)\d+$/.exec(first)?.[1] ?? "";
  return [
    first,
    ...others.map((caller) => (caller.startsWith(word) ? caller.slice(word.length) : caller)),
    ...(callers.length > MAX_NAMED ? ["…"] : []),
  ].join(", ");
}
