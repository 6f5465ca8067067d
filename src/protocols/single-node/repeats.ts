import { dequeue, enqueue, fifoLength, type Fifo } from "../../base/index.ts";
import { valueText, type ClientRequest } from "../../cluster/index.ts";

/** Writes that came lately, by key and value: an idempotency key for each. Plain data. */
export interface Repeats {
  readonly forUs: number;
  hasDeduplicated?: true;
  /** The session and the id of the first request. */
  readonly known: Map<string, string>;
  readonly window: Fifo<{ readonly name: string; readonly untilUs: number }>;
}

/**
 * True for a write that another request has asked for before. A request that is sent again is not another one. False for every
 * deletion, because all deletions of a key have the same name, and for a compare-and-set, whose result is not stored.
 */
export function isRepeated(
  { forUs, known, window }: Repeats,
  request: ClientRequest,
  nowUs: number,
): boolean {
  if (request.f !== "write" || request.value === null) return false;
  while (fifoLength(window) > 0 && window.items[window.head]!.untilUs <= nowUs)
    known.delete(dequeue(window)!.name);
  const name = `${request.key} ${valueText(request.value)}`;
  const call = `${request.session} ${request.id}`;
  const first = known.get(name);
  if (first !== undefined) return first !== call;
  known.set(name, call);
  enqueue(window, { name, untilUs: nowUs + forUs });
  return false;
}
