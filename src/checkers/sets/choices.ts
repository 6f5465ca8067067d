import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import { addOf, duplicatesOf, type SetHistory } from "./set-history.ts";
import type { ChooseAdd } from "./tally.ts";

/**
 * Returns a violation, undefined if there is none or the budget is exhausted, or `unknown` if there are too many
 * assignments of reads to adds.
 */
export type FindSetViolation = (history: SetHistory, budget: Budget) => Violation | undefined | "unknown";

/** The maximum number of assignments of reads to adds to try. */
const MAX_ASSIGNMENTS = 2_000;

/**
 * Extends a checker to histories in which an element was added more than once, which makes it ambiguous which add a
 * read observed. The checker first runs with such elements ignored. A violation found in that pass is definite.
 * Otherwise, the history is valid if at least one assignment of reads to adds is valid.
 */
export function withAssignmentSearch(
  find: (history: SetHistory, budget: Budget, choose: ChooseAdd) => Violation | undefined,
): FindSetViolation {
  return (history, budget) => {
    const certain = find(history, budget, () => -1);
    if (certain !== undefined || !history.hasDuplicates || budget.exceeded !== undefined) return certain;
    const holds = (choose: ChooseAdd): boolean => find(history, budget, choose) === undefined;
    if (holds((read, first) => findOwn(history, read, first))) return undefined;
    const ambiguous = findAmbiguousReads(history);
    if (ambiguous === undefined) return "unknown";
    const assignmentCount = ambiguous.reduce((product, { adds }) => product * adds.length, 1);
    for (let assignment = 0; assignment < assignmentCount; assignment++) {
      const chosen = new Map<string, number>();
      let rest = assignment;
      for (const { read, adds } of ambiguous) {
        chosen.set(`${read} ${adds[0]!}`, adds[rest % adds.length]!);
        rest = Math.floor(rest / adds.length);
      }
      if (holds((read, first) => chosen.get(`${read} ${first}`)!)) return undefined;
    }
    return toExhausted(history, assignmentCount);
  };
}

/** Returns an earlier add of the element by the reader's own process, or else the first add. */
function findOwn({ layout, nextDuplicate }: SetHistory, read: number, first: number): number {
  const { process, position } = layout;
  for (let add = first; add >= 0; add = nextDuplicate[add]!)
    if (process[add] === process[read] && position[add]! < position[read]!) return add;
  return first;
}

interface AmbiguousRead {
  readonly read: number;
  readonly adds: readonly number[];
}

/** Returns the ambiguous reads with their candidate adds, or undefined if there are too many combinations. */
function findAmbiguousReads(history: SetHistory): AmbiguousRead[] | undefined {
  const { reads, nextDuplicate, buffer } = history;
  const ambiguous: AmbiguousRead[] = [];
  let assignmentCount = 1;
  for (let read = 0; read < reads.length; read++) {
    const count = reads[read]?.copyTo(buffer) ?? 0;
    for (let index = 0; index < count; index++) {
      const first = addOf(history, read, buffer[index]!);
      if (first < 0 || nextDuplicate[first]! < 0) continue;
      const adds = duplicatesOf(history, first);
      ambiguous.push({ read, adds });
      if ((assignmentCount *= adds.length) > MAX_ASSIGNMENTS) return undefined;
    }
  }
  return ambiguous;
}

function toExhausted({ layout }: SetHistory, assignmentCount: number): Violation {
  return {
    pattern: "NoAssignment",
    operations: Array.from(layout.operations.keys()),
    arrows: [],
    explain: () =>
      `Some elements were added more than once, and none of the ${assignmentCount} assignments of reads to adds explains every read.`,
  };
}
