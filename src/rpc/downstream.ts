import type { ClientReply, Context, NodeId, Operation, PendingUpdate } from "../runtime/index.ts";
import type { CallResult, RequestContext } from "./call.ts";
import {
  beginCall,
  createRpcClient,
  onCallTimer,
  onDisconnect,
  onResponse,
  type CallContext,
  type Route,
  type RpcClient,
} from "./rpc-client.ts";
import type { CallPolicy } from "./policy/call-policy.ts";

/** The configuration of a downstream system that a node calls. */
export interface DownstreamConfig {
  /** The system's key under `services`. */
  readonly to: string;
  /** The index among the node's downstream systems, in [0, `MAX_DOWNSTREAM_SYSTEMS`). */
  readonly index: number;
  readonly policy?: CallPolicy | undefined;
}

/** A downstream system and the node's calls to it. */
export interface Downstream {
  readonly to: string;
  readonly caller: RpcClient;
  /**
   * Maps each call in flight to the incoming request that caused it. The value is the node's handle for that request,
   * which is returned with the call's result.
   *
   * The index is the call's slot (0, 1, 2 and so on). Concurrent calls have different slots, and a slot can be reused
   * after its call ends.
   */
  readonly upstreamHandles: number[];
}

export function createDownstream(
  { to, index, policy: own }: DownstreamConfig,
  common: CallPolicy | undefined,
  ctx: Context,
): Downstream {
  const policy = own ?? common;
  const options = {
    index: firstSession(ctx.self, index),
    ordinal: ctx.index,
    target: ctx.hasRoles(to) ? ("leader-hint" as const) : ("random" as const),
    timeoutUs: 500_000,
    deadlineUs: 2_000_000,
    backoffUs: 20_000,
    retry: true,
    ...(policy === undefined ? {} : { policy, canCancel: ctx.cancels(to) }),
  };
  const caller = createRpcClient(options, ctx.resolve(to), ctx.monotonicTime());
  caller.started = initialCallId(ctx.monotonicTime());
  return { to, caller, upstreamHandles: [] };
}

/** Calls a downstream system on behalf of an upstream request, passing on the request's context if it has one. */
export function callDownstream(
  downstreams: readonly Downstream[],
  { index }: Pick<DownstreamConfig, "index">,
  handle: number,
  operation: Operation,
  origin: RequestContext | undefined,
  ctx: Context,
): void {
  const { caller, upstreamHandles } = downstreams[index]!;
  const isReadOnly = operation.f === "read";
  const callOptions = { isReadOnly, isDrawn: false, node: ctx.random(), jitter: ctx.random(), origin };
  const session = beginCall(caller, operation, callOptions, routeTo(downstreams, index, ctx));
  upstreamHandles[slotOf(caller, session)] = handle;
}

/** Handles a downstream response. Returns undefined if it does not end a call. */
export function onDownstreamResponse(
  downstreams: readonly Downstream[],
  from: NodeId,
  reply: ClientReply,
  ctx: Context,
): DownstreamResult | undefined {
  const index = (-1 - reply.session) % MAX_DOWNSTREAM_SYSTEMS;
  const downstream = downstreams[index];
  return downstream === undefined
    ? undefined
    : toDownstreamResult(
        downstream,
        onResponse(downstream.caller, from, reply, routeTo(downstreams, index, ctx)),
      );
}

/**
 * Handles a timer of a downstream call. The timer's `key` encodes two indexes: that of the downstream system, and that
 * of the call's session among the node's sessions with that system.
 */
export function onDownstreamTimer(
  downstreams: readonly Downstream[],
  name: string,
  key: number,
  ctx: Context,
): DownstreamResult | undefined {
  const index = key % downstreams.length;
  const downstream = downstreams[index]!;
  return toDownstreamResult(
    downstream,
    onCallTimer(
      downstream.caller,
      name,
      (key - index) / downstreams.length,
      routeTo(downstreams, index, ctx),
    ),
  );
}

/** Handles a lost connection to a node and returns the calls that end as a result. */
export function onDownstreamDisconnect(
  downstreams: readonly Downstream[],
  node: NodeId,
  ctx: Context,
): readonly DownstreamResult[] {
  return downstreams.flatMap((downstream, index) => {
    const route = routeTo(downstreams, index, ctx);
    if (!route.replicas.includes(node)) return [];
    return onDisconnect(downstream.caller, node, route).map((ended) =>
      toDownstreamResult(downstream, ended)!,
    );
  });
}

/** Returns the operation of each call in flight, which may still be retried. */
export function callsInProgress(downstreams: readonly Downstream[]): PendingUpdate[] {
  return downstreams.flatMap(({ to, caller }) =>
    Array.from(caller.calls.values(), ({ f, key, value, operationId }) => ({
      f,
      key,
      value,
      operationId,
      to: [to],
    })),
  );
}

/** A finished call and the handle of its upstream request. */
export interface DownstreamResult {
  readonly handle: number;
  readonly call: CallResult;
}

function toDownstreamResult(
  { caller, upstreamHandles }: Downstream,
  ended: CallResult | undefined,
): DownstreamResult | undefined {
  return ended === undefined
    ? undefined
    : { handle: upstreamHandles[slotOf(caller, ended.session)]!, call: ended };
}

function slotOf({ options }: RpcClient, session: number): number {
  return (session - options.index) / SESSION_STEP;
}

/**
 * Cached routes by node ID, because creating them on every event would cost more than the call itself. `contexts`
 * records the `Context` that each entry was created for, so that another simulation's node with the same ID does not
 * reuse it.
 */
const routes: (readonly Route[] | undefined)[] = [];
const contexts: (Context | undefined)[] = [];

function routeTo(downstreams: readonly Downstream[], index: number, ctx: Context): Route {
  if (contexts[ctx.self] !== ctx) {
    contexts[ctx.self] = ctx;
    routes[ctx.self] = createRoutes(downstreams, ctx);
  }
  return routes[ctx.self]![index]!;
}

function createRoutes(downstreams: readonly Downstream[], ctx: Context): readonly Route[] {
  return downstreams.map(({ to }, index) => ({
    ctx: new ScopedCallContext(ctx, downstreams.length, index),
    replicas: ctx.resolve(to),
    callers: SESSION_STEP,
  }));
}

/** A context that gives each of a node's RPC clients its own timer keys. */
class ScopedCallContext implements CallContext {
  readonly #ctx: Context;
  readonly #callers: number;
  readonly #index: number;

  constructor(ctx: Context, callers: number, index: number) {
    this.#ctx = ctx;
    this.#callers = callers;
    this.#index = index;
  }

  send: Context["send"] = (to, message) => this.#ctx.send(to, message);

  setTimer(name: string, delayUs: number, key = 0): void {
    this.#ctx.setTimer(name, delayUs, key * this.#callers + this.#index);
  }

  cancelTimer(name: string, key = 0): boolean {
    return this.#ctx.cancelTimer(name, key * this.#callers + this.#index);
  }

  monotonicTime(): number {
    return this.#ctx.monotonicTime();
  }

  random(): number {
    return this.#ctx.random();
  }
}

/**
 * The maximum number of downstream systems per node.
 *
 * The limit exists because the downstream system's index is packed into the session ID of each call that a node makes:
 *
 * session ID = -1 - (65,536 × slot + 16 × node ID + index)
 *
 * The slot (0, 1, 2 and so on) distinguishes a node's concurrent calls to one system. Session IDs are negative here so
 * that they never collide with those of clients.
 */
export const MAX_DOWNSTREAM_SYSTEMS = 16;

/**
 * A node uses a separate session for each concurrent call to a downstream system. This is the step from one such
 * session ID to the next, as in -1, -65,537, -131,073. The gap leaves room for the sessions of 4,096 nodes with 16
 * downstream systems each. The step is negative so that these IDs never collide with those of clients.
 */
const SESSION_STEP = -65_536;

/**
 * Returns the first call id to use after a node starts or restarts. A downstream store remembers call ids across the
 * caller's restarts and drops any id that is not higher than the last. The current time in microseconds exceeds all
 * earlier ids, because each call takes more than a microsecond.
 */
export function initialCallId(nowUs: number): number {
  return Math.max(0, nowUs);
}

/** Returns the ID of the first session that a node uses to call its downstream system at position `index`. */
function firstSession(node: NodeId, index: number): number {
  return -1 - (node * MAX_DOWNSTREAM_SYSTEMS + index);
}

export function sessionAt(node: NodeId, index: number, slot: number): number {
  return firstSession(node, index) + slot * SESSION_STEP;
}

/**
 * Returns the zero-based position (slot) of a session among the sessions that `node` uses to call one downstream
 * system. `index` is that system's position among the node's downstream systems. This is the inverse of `sessionAt`.
 */
export function sessionSlot(session: number, node: NodeId, index: number): number {
  return (session - firstSession(node, index)) / SESSION_STEP;
}

/** Returns whether `session` is one of the session IDs that `node` uses when it calls other systems. */
export function isSessionOf(node: NodeId, session: number): boolean {
  return session < 0 && Math.floor(((-1 - session) % SESSION_STEP) / MAX_DOWNSTREAM_SYSTEMS) === node;
}
