import { triggersBug } from "../bug.ts";
import { tailOf } from "./configuration.ts";
import type { ServerState } from "./state.ts";

/** Returns whether the server holds a lease, which guarantees that it has not been removed from the chain. */
export function holdsLease(state: ServerState): boolean {
  return state.leaseHeartbeat > 0 || triggersBug(state, "ignore-lease");
}

/** Returns whether the server is the tail, has caught up and holds a lease. */
export function canServeAsTail(state: ServerState): boolean {
  return tailOf(state.configuration) === state.self && state.isCurrent && holdsLease(state);
}
