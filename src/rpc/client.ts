/**
 * The RPC client that every workload and component uses.
 *
 * A program starts calls with `beginCall`, and passes responses, `RPC_TIMERS` and disconnects to the client. After any
 * of these, the program calls `takeResult` to collect the results of finished calls.
 */
import { createFifo, createSlab, dequeue, slabInsert } from "../base/index.ts";
import { NO_NODE, type CallId, type Context, type Operation } from "../runtime/index.ts";
import { advanceAttempt, armTimer, attemptTimeoutUs, startCall } from "./attempts.ts";
import {
  callsInFlight,
  copiesOf,
  edgeOf,
  openAttempts,
  retriesOf,
  type Call,
  type Caller,
  type CallOptions,
  type CallResult,
  type Edge,
  type EdgeOptions,
  type RpcClient,
  type Session,
} from "./call.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import { createPolicyState } from "./policy/layers.ts";
import { createResolver } from "./resolver.ts";
import { resetUserPolicies } from "./users.ts";
import { traceBulkhead } from "./waits.ts";

const NO_TOKENS = {};

/**
 * Creates a node's RPC client.
 *
 * @param sessions - The ID of the first session, and the increment between IDs. A workload sets them, because its
 *   sessions are the processes of the history. By default, IDs are negative and unique to the node.
 */
export function createRpcClient(
  edges: readonly EdgeOptions[],
  ctx: Context,
  sessions = { first: -1 - ctx.self, step: -ctx.nodeCount },
): RpcClient {
  const shared = new Map<string, Edge["discovery"]>();
  const discoveryOf = ({ resolver, to, ordinal }: EdgeOptions, index: number): Edge["discovery"] => {
    if (resolver === undefined) return undefined;
    if (!shared.has(to!))
      shared.set(to!, { resolver: createResolver(resolver, to!, index, ordinal, ctx), waiting: new Set() });
    return shared.get(to!);
  };
  return {
    edges: edges.map((options, index) => createEdge(options, ctx, discoveryOf(options, index))),
    calls: createSlab(),
    sessions: new Map(),
    nextSession: sessions.first,
    sessionStep: sessions.step,
    results: createFifo(),
    timely: 0,
    late: 0,
    slotsByNode: undefined,
    users: undefined,
  };
}

export function createEdge(options: EdgeOptions, ctx: Context, discovery?: Edge["discovery"]): Edge {
  const nowUs = ctx.monotonicTime();
  return {
    options: withUniformShape(options),
    layers: createPolicyState(options.policy, nowUs),
    // A store remembers call IDs across the caller's restarts and drops any ID that is not higher than the last. The
    // current time exceeds all earlier IDs, because an edge starts less than one call per microsecond on average.
    lastId: nowUs,
    inFlight: 0,
    resent: 0,
    delivered: 0,
    redelivered: 0,
    readsSent: 0,
    idle: [],
    hint: undefined,
    configuration: 0,
    home: options.ordinal,
    homeNode: undefined,
    discovery,
  };
}

/**
 * Copies the options into an object with a fixed V8 hidden class. The options are read on the hot path, and property
 * access is slow if their hidden class varies.
 */
function withUniformShape({
  to,
  nodes,
  policy,
  target,
  reads,
  ordinal,
  hasToken,
  isProbe,
  returnsRedirects,
  resolver,
}: EdgeOptions): EdgeOptions {
  return { to, nodes, policy, target, reads, ordinal, hasToken, isProbe, returnsRedirects, resolver };
}

/**
 * Starts a call on the edge with the given index. The call can end immediately, for example at an open circuit breaker.
 */
export function beginCall(
  caller: Caller,
  edgeIndex: number,
  operation: Operation,
  options: CallOptions,
): Call {
  const { rpc, ctx } = caller;
  const edge = rpc.edges[edgeIndex]!;
  const { policy, to, hasToken } = edge.options;
  const { handle, nodeDraw, jitter, context, pinned } = options;
  const nowUs = ctx.monotonicTime();
  const origin = context?.origin !== undefined && ctx.isStore(to!) ? context.origin : undefined;
  const sessionId = origin?.session ?? edge.idle.pop() ?? newSessionId(rpc);
  const session = rpc.sessions.get(sessionId) ?? addSession(rpc, sessionId, edgeIndex, origin);
  const inheritedUs = policy.propagateDeadline === false ? Infinity : (context?.untilUs ?? Infinity);
  edge.lastId++;
  // This is a hot path. Listing the fields is about 100 times faster than an object spread.
  const call: { -readonly [field in keyof Call]: Call[field] } = {
    slot: 0,
    previous: session.newest,
    edge: edgeIndex,
    session: sessionId,
    id: origin?.id ?? options.id ?? edge.lastId,
    operation,
    handle,
    isReadOnly: options.isReadOnly,
    nodeDraw,
    jitter,
    context,
    pinned,
    sinceUs: nowUs,
    untilUs: Math.min(nowUs + policy.deadlineUs, inheritedUs),
    node: NO_NODE,
    tokens: hasToken === true ? (session.tokens ?? NO_TOKENS) : context?.tokens,
    newTokens: undefined,
    open: undefined,
    permit: undefined,
    attempts: 0,
    rounds: 0,
    retries: undefined,
    hedges: undefined,
    isUncertain: false,
    armedUs: Infinity,
    hasEnded: false,
    sentUs: nowUs,
    poolWaitUs: 0,
  };
  call.slot = slabInsert(rpc.calls, call);
  session.newest = call.slot;
  edge.inFlight++;
  startCall(caller, call);
  return call;
}

function newSessionId(rpc: RpcClient): number {
  rpc.nextSession += rpc.sessionStep;
  return rpc.nextSession - rpc.sessionStep;
}

function addSession(rpc: RpcClient, id: number, edge: number, origin: CallId | undefined): Session {
  const session: Session = { edge, isForwarded: origin !== undefined, newest: undefined, tokens: undefined };
  rpc.sessions.set(id, session);
  return session;
}

/** Returns the result of the next call that has ended, or undefined if there is none. */
export function takeResult({ results }: RpcClient): CallResult | undefined {
  return dequeue(results);
}

/**
 * Replaces the policy of an edge and resets its circuit breaker, rate limit and retry budget. For work in progress:
 * - Calls keep their deadlines.
 * - Attempts already sent keep their timeouts and count toward the new bulkhead.
 * - Calls and attempts queued for the old bulkhead pass through the new layers, oldest first.
 */
export function changePolicy(caller: Caller, edgeIndex: number, policy: CallPolicy): void {
  const edge = caller.rpc.edges[edgeIndex]!;
  const { counts, triggered } = edge.layers;
  const nowUs = caller.ctx.monotonicTime();
  edge.options = withUniformShape({ ...edge.options, policy });
  edge.layers = { ...createPolicyState(policy, nowUs), counts, triggered };
  resetUserPolicies(caller.rpc, nowUs);
  const calls = callsInFlight(caller.rpc, (call) => call.edge === edgeIndex);
  for (const call of calls) {
    const { layers } = edgeOf(caller, call);
    const holdsBulkhead = policy.outerGates.includes("bulkhead") && call.attempts > 0;
    const permit = call.permit ?? { breakerPermit: 0, bulkheadState: "outside", dueUs: Infinity };
    permit.breakerPermit = 0;
    permit.bulkheadState = holdsBulkhead ? "inside" : "outside";
    permit.dueUs = Infinity;
    traceBulkhead(caller, call, permit, "reconfigured");
    call.permit = holdsBulkhead ? permit : undefined;
    if (holdsBulkhead) layers.inFlight++;
    if (call.hedges !== undefined && copiesOf(call) >= (policy.hedging?.maxAttempts ?? 0))
      call.hedges.dueUs = Infinity;
    for (const attempt of openAttempts(call)) {
      attempt.breakerPermit = 0;
      attempt.bulkheadState =
        policy.innerGates.includes("bulkhead") && attempt.number > 0 ? "inside" : "outside";
      if (attempt.bulkheadState === "inside") layers.inFlight++;
      traceBulkhead(caller, call, attempt, "reconfigured");
    }
  }
  for (const call of calls) reenter(caller, call, policy);
}

/** Moves a call to a new policy. A call that has sent nothing starts over. */
function reenter(caller: Caller, call: Call, policy: CallPolicy): void {
  if (call.attempts === 0) {
    if (call.retries?.isBackingOff === true) caller.ctx.cancelTimer("backoff", call.slot);
    Object.assign(retriesOf(call), { pausedUs: 0, isBackingOff: false });
    Object.assign(call, { open: undefined, rounds: 0, hedges: undefined });
    startCall(caller, call);
    return;
  }
  armTimer(caller, call);
  for (const attempt of openAttempts(call).filter(({ number }) => number === 0)) {
    attempt.lookupSinceUs = undefined;
    attempt.dueUs = policy.timeoutIncludesQueue
      ? attempt.startedUs + attemptTimeoutUs(policy, call)
      : Infinity;
    advanceAttempt(caller, call, attempt, 0);
  }
}
