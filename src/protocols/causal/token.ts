import type { ClientRequest, Value } from "../../runtime/index.ts";
import type { VectorClock } from "../timestamps/vector.ts";
import type { CausalState } from "./state.ts";

/**
 * The session token that a client carries between replicas. Ladin et al. 1992 call it the label, or `prev` when it is
 * sent with a request.
 *
 * The token includes a clock because of retries. A client that times out retries on another replica, so two replicas
 * may accept the same write. If each used its own clock, the copy with the greater timestamp could appear after a
 * client had read and overwritten the other copy, which would resurrect the old value. Because the timestamp and
 * dependencies come from the token, both replicas create the same write, and the duplicate has no effect.
 */
export type Token = {
  /** The number of writes that the session has seen from each replica. */
  readonly seen: VectorClock;
  /** An upper bound on the timestamps of those writes. */
  readonly clock: number;
};

const NOTHING_SEEN: VectorClock = [];

/** Returns the request's session token, or undefined if the client does not use tokens or its session is new. */
export function tokenOf({ token }: ClientRequest): Token | undefined {
  return (token ?? undefined) as Token | undefined;
}

export function seenBy(request: ClientRequest): VectorClock {
  return tokenOf(request)?.seen ?? NOTHING_SEEN;
}

export function usesSessionToken({ token }: ClientRequest): boolean {
  return token !== undefined;
}

/** Returns the token for a session that has seen every write visible here. */
export function tokenForVisible({ visible, clock }: CausalState): Value {
  return { seen: visible.slice(), clock } satisfies Token;
}

/**
 * Returns the session's token after its write `number` on this replica. Only this replica's entry in the vector clock
 * advances, because writing does not show the session any other writes.
 */
export function tokenAfterWrite(
  { index, clock }: CausalState,
  request: ClientRequest,
  number: number,
): Value {
  const seen = seenBy(request).slice();
  while (seen.length <= index) seen.push(0);
  seen[index] = number;
  return { seen, clock } satisfies Token;
}
