import type { ReportedOperation } from "../../../checkers/report/index.ts";

/** Operations drawn in one row. */
export interface CallerLane {
  readonly callers: readonly string[];
  /** Sorted by invocation. */
  readonly operations: readonly ReportedOperation[];
}

/** If there are at most this many callers, each gets its own lane. */
const MAX_DEDICATED_LANES = 12;

/** Maximum number of callers listed in a lane's name. This is more than fits in a wide window. */
const MAX_NAMED = 30;

/** Sorts n2 before n10. */
const collator = new Intl.Collator("en", { numeric: true });

/**
 * Assigns the callers of a history to lanes, sorted by name. If there are many callers, those that do not overlap in
 * time share a lane. Jepsen histories have many because Jepsen replaces a process after each indeterminate result.
 */
export function laneByCaller(operations: readonly ReportedOperation[]): readonly CallerLane[] {
  const byCaller = new Map<string, ReportedOperation[]>();
  for (const operation of operations) {
    const callerOperations = byCaller.get(operation.caller);
    if (callerOperations === undefined) byCaller.set(operation.caller, [operation]);
    else callerOperations.push(operation);
  }
  const dedicated = Array.from(byCaller, ([caller, own]) => ({ callers: [caller], operations: own }));
  const lanes = dedicated.length <= MAX_DEDICATED_LANES ? dedicated : packLanes(dedicated);
  return lanes.toSorted((one, other) => collator.compare(one.callers[0]!, other.callers[0]!));
}

function packLanes(dedicated: readonly CallerLane[]): readonly CallerLane[] {
  const lanes: { callers: string[]; operations: ReportedOperation[]; end: number }[] = [];
  for (const { callers, operations } of dedicated) {
    const begin = operations[0]!.invokeEntry;
    // Choose the free lane that ended most recently, since the new process most likely replaces the one in that lane.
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

const endOf = ({ completeEntry }: ReportedOperation): number =>
  completeEntry < 0 ? Infinity : completeEntry;

/** Returns a lane's label, such as `alice` or `process 0, 5, 10`. */
export function laneName({ callers }: CallerLane): string {
  const [first = "", ...others] = callers.slice(0, MAX_NAMED);
  const prefix = /^(.*\D)\d+$/.exec(first)?.[1] ?? "";
  return [
    first,
    ...others.map((caller) => (caller.startsWith(prefix) ? caller.slice(prefix.length) : caller)),
    ...(callers.length > MAX_NAMED ? ["…"] : []),
  ].join(", ");
}
