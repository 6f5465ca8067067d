import type { ClientRequest, Operation } from "../runtime/index.ts";

/** A request under construction. */
export type NewRequest = { -readonly [field in keyof ClientRequest]: ClientRequest[field] };

/**
 * Creates a request with the common fields. Callers set rarer fields afterward.
 *
 * All requests are created here with explicit fields. An object spread is slow and produces a different hidden class,
 * which slows down every request handler.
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
