import { formatClientOperation, type Operation, type Operations } from "../trace/operations.ts";

/** An operation that both runs contain, with a description of each differing outcome. */
export interface DifferingOperation {
  /** Client that invoked the operation. */
  readonly node: number;
  readonly a: string;
  readonly b: string;
}

/**
 * Returns the first operation whose outcome differs between two finished runs. A client's nth operation in A is paired
 * with its nth in B.
 */
export function differingOperation(a: Operations, b: Operations): DifferingOperation | undefined {
  const ranks = new Map<number, number>();
  for (const left of a.all) {
    const { node } = left;
    const rank = ranks.get(node) ?? 0;
    ranks.set(node, rank + 1);
    const right = b.ofNode(node)[rank];
    if (right === undefined || formatClientOperation(left, "open") !== formatClientOperation(right, "open"))
      continue;
    const [inA, inB] = [formatOutcome(left), formatOutcome(right)];
    if (inA !== inB) return { node, a: inA, b: inB };
  }
  return undefined;
}

const OUTCOME_SUFFIXES = { ok: "", fail: " fails", info: " gets no response", open: " waits" } as const;

/** Formats an outcome, such as `read x = 2` or `write x 7 succeeds`. */
function formatOutcome(operation: Operation): string {
  const { outcome } = operation;
  const text = formatClientOperation(operation, outcome);
  const isPlain = outcome === "ok" && text === formatClientOperation(operation, "open");
  return text + (isPlain ? " succeeds" : OUTCOME_SUFFIXES[outcome]);
}
