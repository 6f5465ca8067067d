import { triggersBug } from "../bug.ts";
import { tailOf } from "./configuration.ts";
import type { ServerState } from "./state.ts";

/** The server may answer for the chain: the chain has not gone on without it. */
export function holdsLease(state: ServerState): boolean {
  return state.leaseBeat > 0 || triggersBug(state, "ignore-lease");
}

/** It is the tail, has everything, and may speak. */
export function answersAsTail(state: ServerState): boolean {
  return tailOf(state.configuration) === state.self && state.isCurrent && holdsLease(state);
}
