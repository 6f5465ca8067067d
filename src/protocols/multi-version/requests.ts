import {
  describeOperation,
  microOperationsOf,
  TRANSACTION,
  type ClientReply,
  type ClientRequest,
  type ClientResponse,
  type MicroOperation,
  type Value,
} from "../../runtime/index.ts";

/**
 * Returns the micro-operations of a request, or undefined if a transactional store does not support it. A single-key
 * `read` or `write` is a one-step transaction.
 */
export function stepsOf({ f, key, value }: ClientRequest): readonly MicroOperation[] | undefined {
  if (f === TRANSACTION) return microOperationsOf(value);
  if (f === "read") return [["r", key, null]];
  return f === "write" ? [["w", key, value]] : undefined;
}

/** Returns the result for the client: the steps with reads filled in, or the value for a single-key operation. */
export function toClientResult({ f }: ClientRequest, results: readonly MicroOperation[]): Value {
  return f === TRANSACTION ? results : results[0]![2];
}

/** Returns a copy of the list with `element` appended. */
export function appendElement(list: Value, element: Value): Value {
  if (list === null) return [element];
  return Array.isArray(list) ? [...(list as readonly Value[]), element] : [list, element];
}

/** Describes a request, such as `r x, append y 3` or `read x`, or the outcome of a response. */
export function describeClientMessage(message: ClientRequest | ClientReply): string {
  return message.kind === "Request" ? describeOperation(message) : (message.error ?? message.outcome);
}

export function unsupported({ session, id }: ClientRequest): ClientResponse {
  return { session, id, outcome: "fail", error: "unsupported" };
}
