import { operationText, type Operation, type Operations } from "../../run/data/operations.ts";

/** A call that both runs have and that ended in another way, in words. */
export interface DifferingOperation {
  /** The client that made it. */
  readonly node: number;
  readonly a: string;
  readonly b: string;
}

/** The first such call of two runs that are over. Calls are paired by client: each client's first with its first. */
export function differingOperation(a: Operations, b: Operations): DifferingOperation | undefined {
  const ranks = new Map<number, number>();
  for (const left of a.all) {
    const { node } = left;
    const rank = ranks.get(node) ?? 0;
    ranks.set(node, rank + 1);
    const right = b.ofNode(node)[rank];
    if (right === undefined || operationText(left, "open") !== operationText(right, "open")) continue;
    const [inA, inB] = [outcomeText(left), outcomeText(right)];
    if (inA !== inB) return { node, a: inA, b: inB };
  }
  return undefined;
}

const ENDS = { ok: "", fail: " fails", info: " gets no answer", open: " waits" } as const;

/** `read x = 2`, `read x gets no answer`, `write x 7 succeeds`. */
function outcomeText(operation: Operation): string {
  const { outcome } = operation;
  const text = operationText(operation, outcome);
  const isPlain = outcome === "ok" && text === operationText(operation, "open");
  return text + (isPlain ? " succeeds" : ENDS[outcome]);
}
