import type { ClientRequest, Operation } from "../runtime/index.ts";

/** A request that is being made up. */
export type NewRequest = { -readonly [field in keyof ClientRequest]: ClientRequest[field] };

/**
 * A request with the fields that most have; rarer ones are set afterwards. All are made here, written out: a spread is slow, and
 * gives its objects a hidden class of their own, which makes every handler of requests slower.
 */
export function createRequest(
  session: number,
  id: number,
  attempt: number | undefined,
  { f, key, value, operationId }: Operation,
): NewRequest {
  return attempt === undefined
    ? { kind: "Request", session, id, f, key, value, operationId }
    : { kind: "Request", session, id, attempt, f, key, value, operationId };
}
