import { dequeue, enqueue, fifoLength, type Fifo } from "../../base/index.ts";
import type { ClientRequest } from "../../cluster/index.ts";

/** The idempotency keys of recent writes. Plain data. */
export interface Repeats {
  readonly forUs: number;
  hasDeduplicated?: true;
  /** The session and the id of the first request, by `operationId`. */
  readonly known: Map<number, string>;
  readonly window: Fifo<{ readonly operationId: number; readonly untilUs: number }>;
}

/**
 * True if another request has carried the same write within the window. False for a retry of that first request, which the session
 * table handles, and for a compare-and-set, whose result is not stored.
 */
export function isRepeated(
  { forUs, known, window }: Repeats,
  { f, operationId, session, id }: ClientRequest,
  nowUs: number,
): boolean {
  if (f !== "write" || operationId === undefined) return false;
  while (fifoLength(window) > 0 && window.items[window.head]!.untilUs <= nowUs)
    known.delete(dequeue(window)!.operationId);
  const call = `${session} ${id}`;
  const first = known.get(operationId);
  if (first !== undefined) return first !== call;
  known.set(operationId, call);
  enqueue(window, { operationId, untilUs: nowUs + forUs });
  return false;
}
