import { createTimeParts, type TimeParts } from "../../rpc/index.ts";
import { isLoad, type ClientRequest, type Context, type NodeId } from "../../runtime/index.ts";
import { attemptNumber } from "../attempt-number.ts";
import type { BalancerState } from "./state.ts";

/** A request that was taken, or a check of the balancer's own. Named by its place in `BalancerState.pending`. */
export interface Pending {
  /** Undefined for a check. */
  readonly client: NodeId | undefined;
  readonly request: ClientRequest;
  readonly arrivedUs: number;
  /** The number under which the node knows it, or under which it waits; another each time. */
  id: number;
  /** The index of the node that it was sent to, or at which it waits to be retried; -1 while it has none. */
  server: number;
  retries: number;
  redirects: number;
  /** Places of the nodes at which it has failed. */
  failedAt: readonly number[];
  /** One of them may have carried it out. */
  isUncertain: boolean;
  /** It waits for a connection, or to be sent again. */
  waits: "connection" | "retry" | undefined;
  /** Where its time went until `toldUs`. */
  readonly time: TimeParts;
  toldUs: number;
}

const NOWHERE: readonly number[] = [];

export function addPending(
  { pending, free, places }: BalancerState,
  client: NodeId | undefined,
  request: ClientRequest,
  ctx: Context,
): number {
  const place = free.pop() ?? pending.length;
  const nowUs = ctx.monotonicTime();
  pending[place] = {
    client,
    request,
    arrivedUs: nowUs,
    id: 0,
    server: -1,
    retries: 0,
    redirects: 0,
    failedAt: NOWHERE,
    isUncertain: false,
    waits: undefined,
    time: createTimeParts(),
    toldUs: nowUs,
  };
  if (client !== undefined) places?.set(attemptNumber(request), place);
  return place;
}

/** The time since this was called last went into one part, of `TIME_PART`. */
export function tellTime(pending: Pending, part: number, ctx: Context): void {
  const nowUs = ctx.monotonicTime();
  pending.time[part]! += nowUs - pending.toldUs;
  pending.toldUs = nowUs;
}

export function removePending(state: BalancerState, place: number, ctx: Context): Pending {
  const pending = state.pending[place]!;
  state.pending[place] = undefined;
  state.free.push(place);
  if (pending.client !== undefined) state.places?.delete(attemptNumber(pending.request));
  if (pending.waits === "connection") changeWaiting(state, pending, -1);
  else if (pending.client !== undefined && pending.server >= 0) state.servers.all[pending.server]!.inFlight--;
  ctx.cancelTimer("timeout", place);
  return pending;
}

/** Counts a request that starts or stops waiting for a connection. */
export function changeWaiting(state: BalancerState, { request }: Pending, by: 1 | -1): void {
  state.waiting += by;
  if (isLoad(request)) state.waitingLoad += by;
}
