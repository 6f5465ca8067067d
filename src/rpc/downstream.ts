/** The operations on calls that servers need in addition to those of clients. */
import {
  isReadOnly,
  NO_SPAN,
  type Context,
  type NodeId,
  type Operation,
  type OptionProblem,
  type PendingUpdate,
} from "../runtime/index.ts";
import { admit, failCall, sendAttempt } from "./attempts.ts";
import {
  callsInFlight,
  edgeOf,
  openAttempts,
  type Call,
  type Caller,
  type EdgeOptions,
  type RequestContext,
  type RpcClient,
} from "./call.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import { sendRequest } from "./wire.ts";
import { beginCall } from "./client.ts";

/** Returns whether a session ID belongs to the RPC client of the component on `node`. */
export function isSessionOf(node: NodeId, session: number, nodeCount: number): boolean {
  return session < 0 && (-1 - session) % nodeCount === node;
}

/**
 * Returns the options for an edge to a system. The edge calls the leader if the system has one, or else a random
 * replica.
 */
export function edgeTo(to: string, policy: CallPolicy, ctx: Context): EdgeOptions {
  return { to, policy, ordinal: ctx.index, target: ctx.hasRoles(to) ? "leader-hint" : "random" };
}

/** Returns a problem for each name in the list option `option` that is not among the `nodes` of the called system. */
export function unknownHosts(
  option: string,
  hosts: readonly string[],
  system: string,
  nodes: readonly string[],
): OptionProblem[] {
  return hosts.flatMap((host, index) =>
    nodes.includes(host)
      ? []
      : {
          option: [option, index],
          problem: `"${system}" has no node "${host}"`,
          found: host,
          accepted: nodes,
          names: nodes,
        },
  );
}

/** Starts a call for a component, and draws its random numbers. `handle` identifies the call's result. */
export function callDownstream(
  caller: Caller,
  edgeIndex: number,
  handle: number,
  operation: Operation,
  context: RequestContext | undefined,
  pinned?: NodeId,
): Call {
  const { ctx } = caller;
  return beginCall(caller, edgeIndex, operation, {
    handle,
    isReadOnly: isReadOnly(operation),
    nodeDraw: ctx.random(),
    jitter: ctx.random(),
    context,
    pinned,
  });
}

/** Ends the call in `slot` with the error `canceled`. Does nothing if the call with that `handle` has already ended. */
export function cancelCall(caller: Caller, slot: number, handle: number): void {
  const call = caller.rpc.calls.items[slot];
  if (call?.handle !== handle) return;
  failCall(caller, call, "canceled");
  admit(caller, edgeOf(caller, call));
}

/**
 * Retransmits the unanswered attempts of the call in `slot`, as a transport protocol would. A retransmission is not a
 * retry. The call must set `RequestContext.process`, so that the server ignores duplicates.
 */
export function retransmitCall(caller: Caller, slot: number): void {
  const call = caller.rpc.calls.items[slot]!;
  for (const attempt of openAttempts(call))
    if (attempt.number > 0) sendRequest(edgeOf(caller, call), call, attempt, caller.ctx, true);
}

/**
 * Sends a call's oldest attempt that is waiting for a connection. The program must already have reserved a connection
 * to `node`.
 */
export function resumeCall(caller: Caller, call: Call, node: NodeId): void {
  const attempt = openAttempts(call).find(({ awaitsConnection }) => awaitsConnection)!;
  attempt.awaitsConnection = false;
  if (attempt.span !== NO_SPAN) caller.ctx.endSpan(attempt.span);
  sendAttempt(caller, call, attempt, node);
}

/** Returns the operation of each call in flight, which may still be retried. */
export function callsInProgress(rpc: RpcClient): PendingUpdate[] {
  return callsInFlight(rpc).map(({ edge, operation: { f, key, value, operationId } }) => ({
    f,
    key,
    value,
    operationId,
    to: [rpc.edges[edge]!.options.to!],
  }));
}
