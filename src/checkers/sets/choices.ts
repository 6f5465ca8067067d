import type { Budget } from "../budget.ts";
import type { Violation } from "../objects/violation.ts";
import { addOf, twinsOf, type SetHistory } from "./set-history.ts";
import type { Choose } from "./tally.ts";

/**
 * Returns a violation, undefined if there is none or the budget is exhausted, or `unknown` if there are too many
 * assignments of reads to adds.
 */
export type FindSetViolation = (history: SetHistory, budget: Budget) => Violation | undefined | "unknown";

/** The maximum number of assignments of reads to adds to try. */
const MOST_WAYS = 2_000;

/**
 * Extends a checker to histories in which an element was added more than once, so that it is ambiguous which add a read
 * observed. A violation that ignores such elements is definite. Otherwise, the history is valid if any assignment of
 * reads to adds is valid.
 */
export function tryChoices(
  find: (history: SetHistory, budget: Budget, choose: Choose) => Violation | undefined,
): FindSetViolation {
  return (history, budget) => {
    const certain = find(history, budget, () => -1);
    if (certain !== undefined || !history.hasTwins || budget.exceeded !== undefined) return certain;
    const holds = (choose: Choose): boolean => find(history, budget, choose) === undefined;
    if (holds((read, first) => findOwn(history, read, first))) return undefined;
    const open = findOpen(history);
    if (open === undefined) return "unknown";
    const ways = open.reduce((product, { adds }) => product * adds.length, 1);
    for (let way = 0; way < ways; way++) {
      const chosen = new Map<string, number>();
      let rest = way;
      for (const { read, adds } of open) {
        chosen.set(`${read} ${adds[0]!}`, adds[rest % adds.length]!);
        rest = Math.floor(rest / adds.length);
      }
      if (holds((read, first) => chosen.get(`${read} ${first}`)!)) return undefined;
    }
    return toExhausted(history, ways);
  };
}

/** Returns an earlier add of the element by the reader's own process, or else the first add. */
function findOwn({ layout, twins }: SetHistory, read: number, first: number): number {
  const { process, position } = layout;
  for (let add = first; add >= 0; add = twins[add]!)
    if (process[add] === process[read] && position[add]! < position[read]!) return add;
  return first;
}

interface Open {
  readonly read: number;
  readonly adds: readonly number[];
}

/** Returns the ambiguous reads with their candidate adds, or undefined if there are too many combinations. */
function findOpen(history: SetHistory): Open[] | undefined {
  const { reads, twins, buffer } = history;
  const open: Open[] = [];
  let ways = 1;
  for (let read = 0; read < reads.length; read++) {
    const count = reads[read]?.copyTo(buffer) ?? 0;
    for (let index = 0; index < count; index++) {
      const first = addOf(history, read, buffer[index]!);
      if (first < 0 || twins[first]! < 0) continue;
      const adds = twinsOf(history, first);
      open.push({ read, adds });
      if ((ways *= adds.length) > MOST_WAYS) return undefined;
    }
  }
  return open;
}

function toExhausted({ layout }: SetHistory, ways: number): Violation {
  return {
    pattern: "NoAssignment",
    operations: Array.from(layout.operations.keys()),
    arrows: [],
    explain: () =>
      `Some elements were added more than once, and none of the ${ways} ways to tell whose adds were seen explains every read.`,
  };
}
