import { DenseMap, PersistentMap } from "../base/index.ts";
import type {
  ClientResponse,
  Context,
  Cooldown,
  Countdown,
  NodeId,
  Operation,
  Value,
} from "../runtime/index.ts";
import {
  sendPlainAttempt,
  backOff,
  endCall,
  abandonCall,
  isSuccess,
  sessionOf,
  recordCallResponse,
} from "./attempt.ts";
import type { Call, CallResult, CallOptions } from "./call.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import { createPolicyState, type PolicyState } from "./policy/layers.ts";
import { firstNode, forgetNode, setLeaderHint, nextNode, type Target } from "./target.ts";
import {
  beginGuarded,
  onGuardedDisconnect,
  onGuardedResponse,
  onGuardedTimer,
} from "./policy/guarded-caller.ts";
import { layerCooldowns, layerCountdowns } from "./cooldowns.ts";

export interface RpcClientOptions {
  /**
   * This caller's index among all callers of the target system, in [0, `Route.callers`). It is also the ID of the
   * caller's first session.
   */
  readonly index: number;
  /**
   * A per-caller number that gives callers different jitter and, with the target `sticky`, different initial replicas.
   * Unlike the `index` option, it does not change when unrelated systems or clients are added.
   */
  readonly ordinal: number;
  readonly target: Target;
  /** The target for reads, if it differs from `target`. */
  readonly reads?: Target;
  /** The service discovery nodes that announce which node to call. Used if `target` is `named`. */
  readonly directory?: readonly NodeId[];
  /**
   * Whether each request carries the latest session token that its session received. A session token describes the
   * state that the session has seen, so that a replica can check whether its own state is at least as recent.
   */
  readonly hasToken?: boolean;
  /** The timeout of one attempt, in microseconds. The call is then retried on another node. */
  readonly timeoutUs: number;
  /** The timeout of the whole call, in microseconds from its start. */
  readonly deadlineUs: number;
  /**
   * The initial backoff in microseconds, used when a node redirects without naming a usable leader. It doubles up to 16
   * times this value.
   */
  readonly backoffUs: number;
  /** Whether failed attempts are retried. */
  readonly retry: boolean;
  /** The tenant and priority sent with each request, for servers that schedule by them. */
  readonly tenant?: string;
  readonly priority?: number;
  /**
   * The resilience policy: timeouts, retries, circuit breaker and so on. If set, it replaces the options `timeoutUs`,
   * `deadlineUs`, `backoffUs` and `retry`.
   */
  readonly policy?: CallPolicy;
  /** Whether the target nodes accept `Cancel` messages. */
  readonly canCancel?: boolean;
}

/**
 * The client side of a program's calls to another system. Plain data, stored in the program's state.
 *
 * A session and an id uniquely identify a call. All attempts of a call carry the same pair, so a store that remembers
 * the pairs executes the call at most once. A session has one call in flight at a time and is retired after an
 * indeterminate outcome.
 */
export interface RpcClient {
  options: RpcClientOptions;
  /** The number of calls started. It is also the id of the latest call, so ids increase within every session. */
  started: number;
  /** The number of attempts after the first of each call, including those that follow a redirect. Counted when sent. */
  resent: number;
  /** The number of read attempts sent. */
  readsSent: number;
  /** Counts of successful responses: those that completed a call, and those that arrived for an abandoned attempt. */
  timely: number;
  late: number;
  /** Whether the client has ever waited for `backoffUs`. Used to report that the option had no effect. */
  hasBackedOff: boolean;
  /**
   * Whether the `retry` option has ever been needed to decide if a call continues. That happens when an attempt loses
   * its connection, or when it times out and the call still has time left. If this stays false, the option is reported
   * as having had no effect.
   */
  hasNeededRetry: boolean;
  /**
   * The number of sessions that this caller has used. Each session appears as one Jepsen-style process in the history.
   * Callers take turns in the numbering: with 3 callers, caller 1 has the sessions 1, 4, 7 and so on.
   */
  processes: number;
  /**
   * A stack of session slots that are free for reuse. A slot is the index of a session among this caller's sessions.
   */
  idle: number[];
  /** The calls in flight, by slot: the index of the call's session among this caller's sessions. */
  calls: DenseMap<Call>;
  /**
   * The node that is presumed to be the leader: the node that most recently served a call or was named in a redirect.
   * If the caller uses service discovery (its `target` option is `named`), only discovery announcements set this field.
   */
  hint: NodeId | undefined;
  /**
   * The version number of the latest accepted service discovery announcement, which names the node to call.
   * Announcements with a lower number are ignored. Set only if the caller uses discovery.
   */
  configuration?: number;
  /**
   * The index of the replica that this caller sends its calls to if its `target` option is `sticky`. The caller moves
   * on to the next replica when the current one does not respond.
   */
  home: number;
  /**
   * The latest session token (a record of the state that a session has seen) that each session received. The key is the
   * session's index among this caller's sessions.
   */
  readonly tokens: PersistentMap<number, Value>;
  /** The policy state. Set only if the caller has a policy. */
  layers?: PolicyState;
}

/**
 * The subset of `Context` that an RPC client needs. A program with several RPC clients passes each one a context with
 * separate timer keys.
 */
export type CallContext = Pick<Context, "send" | "setTimer" | "cancelTimer" | "monotonicTime" | "random">;

/**
 * What an event handler needs to call a system: the calling node's context, and the system's replicas and number of
 * callers.
 */
export interface Route {
  readonly ctx: CallContext;
  /** The replicas of the target system, in order. Never empty. */
  readonly replicas: readonly NodeId[];
  /**
   * The number of callers of the target system. It is used to keep session IDs unique across callers: with 3 callers,
   * caller 1 uses the IDs 1, 4, 7 and so on.
   */
  readonly callers: number;
}

/** The timers that a caller uses. Its program must declare them and forward them to `onCallTimer`. */
export const RPC_TIMERS: readonly string[] = ["timeout", "backoff"];

export function createRpcClient(
  options: RpcClientOptions,
  replicas: Route["replicas"],
  nowUs = 0,
): RpcClient {
  const caller: RpcClient = {
    options,
    started: 0,
    resent: 0,
    readsSent: 0,
    timely: 0,
    late: 0,
    hasBackedOff: false,
    hasNeededRetry: false,
    processes: 0,
    idle: [],
    calls: new DenseMap(),
    hint: undefined,
    home: options.ordinal % replicas.length,
    tokens: new PersistentMap(),
  };
  return options.policy === undefined
    ? caller
    : { ...caller, layers: createPolicyState(options.policy, nowUs) };
}

/** Starts a call on a session that has no other call in flight, and returns the ID of that session. */
export function beginCall(
  caller: RpcClient,
  operation: Operation,
  callOptions: CallOptions,
  route: Route,
): number {
  const slot = caller.idle.pop() ?? caller.processes++;
  if (caller.layers !== undefined) {
    beginGuarded(caller, slot, operation, callOptions, route);
    return sessionOf(caller, slot, route);
  }
  const { f, key, value, operationId } = operation;
  const { isReadOnly, isDrawn, jitter, origin } = callOptions;
  const nowUs = route.ctx.monotonicTime();
  // This is a hot path. Listing the fields is about 100 times faster than an object spread.
  const call: Call = {
    id: ++caller.started,
    f,
    key,
    value,
    operationId,
    isReadOnly,
    sinceUs: nowUs,
    jitter,
    isDrawn,
    node: firstNode(caller, route, isReadOnly, callOptions.node),
    attempts: 0,
    hops: 0,
    backoffs: 0,
    sentUs: nowUs,
    pausedUs: 0,
    pausedSinceUs: 0,
    poolWaitUs: 0,
    earlierAttempts: undefined,
    timing: undefined,
    isStateless: false,
    origin,
  };
  caller.calls.set(slot, call);
  return sendPlainAttempt(caller, slot, call, route, nowUs);
}

/**
 * Handles a response. Returns the call's result if the response ends it. Late and duplicate responses do not end a
 * call.
 */
export function onResponse(
  caller: RpcClient,
  from: NodeId,
  response: ClientResponse,
  route: Route,
): CallResult | undefined {
  const slot = (response.session - caller.options.index) / route.callers;
  const call = caller.calls.get(slot);
  if (call === undefined || call.id !== response.id) {
    if (isSuccess(response)) caller.late++;
    return undefined;
  }
  if (caller.layers !== undefined) return onGuardedResponse(caller, slot, call, from, response, route);
  const { outcome, error, token } = response;
  if (token !== undefined && caller.options.hasToken === true) caller.tokens.set(slot, token);
  if (isSuccess(response)) caller.timely++;
  if (outcome === "redirect") return onRedirect(caller, slot, call, from, response, route);
  if (outcome === "info") return abandonCall(caller, slot, call, error ?? "unknown", route);
  if (outcome === "ok" || error === undefined) {
    setLeaderHint(caller, from);
    // A failed `cas` is ambiguous if the server does not deduplicate attempts, because an earlier attempt of the same
    // call may have changed the value. Most stores deduplicate, but services do not.
    if (
      outcome === "fail" &&
      call.attempts > 1 &&
      (response.spent !== undefined || response.executesRetries === true)
    )
      return abandonCall(caller, slot, call, "unknown", route);
    recordCallResponse(call, response, route.ctx.monotonicTime());
    const value = outcome === "ok" ? (response.value ?? call.value) : call.value;
    return endCall(caller, slot, call, outcome, value, undefined, route);
  }
  if (call.isReadOnly || call.attempts === 1)
    return endCall(caller, slot, call, "fail", call.value, error, route);
  return call.node === from ? backOff(caller, slot, call, route) : undefined;
}

/**
 * Handles a redirect. Resends the request immediately in either of these cases, and otherwise backs off:
 * - The redirect names another node as the leader.
 * - The redirect names the same node and carries a new session token, which the resent request includes.
 *
 * A hop limit breaks redirect loops.
 */
function onRedirect(
  caller: RpcClient,
  slot: number,
  call: Call,
  from: NodeId,
  { leader, token }: ClientResponse,
  route: Route,
): CallResult | undefined {
  if (call.node !== from) return undefined;
  setLeaderHint(caller, leader);
  const isSelfRedirect = leader === from && token === undefined;
  if (leader === undefined || isSelfRedirect || call.hops >= 2 || caller.options.target === "named")
    return backOff(caller, slot, call, route);
  call.hops++;
  call.node = leader;
  sendPlainAttempt(caller, slot, call, route, route.ctx.monotonicTime());
  return undefined;
}

/**
 * Handles a call's `timeout` or `backoff` timer. Returns the call's result if the timer ends the call.
 *
 * @param slot - The timer's key, which is the index of the call's session among this caller's sessions.
 */
export function onCallTimer(
  caller: RpcClient,
  name: string,
  slot: number,
  route: Route,
): CallResult | undefined {
  const call = caller.calls.get(slot);
  if (call === undefined) return undefined;
  if (caller.layers !== undefined) return onGuardedTimer(caller, name, slot, call, route);
  const nowUs = route.ctx.monotonicTime();
  const isPastDeadline = nowUs >= call.sinceUs + caller.options.deadlineUs;
  if (name === "backoff") {
    if (isPastDeadline) return abandonCall(caller, slot, call, "no-leader", route);
    call.node = caller.hint ?? nextNode(caller, route, call);
  } else {
    forgetNode(caller, route, call.node);
    caller.hasNeededRetry ||= !isPastDeadline;
    if (!caller.options.retry || isPastDeadline) return abandonCall(caller, slot, call, "timeout", route);
    call.node = nextNode(caller, route, call);
    call.hops = 0;
  }
  sendPlainAttempt(caller, slot, call, route, nowUs);
  // Add the backoff that just ended to the call's total backoff time, `pausedUs`. This must come after
  // `sendPlainAttempt`, which saves a copy of `pausedUs` in case the previous attempt still gets a response. That copy
  // must include only the backoffs before the previous attempt.
  if (name === "backoff") call.pausedUs += nowUs - call.pausedSinceUs;
  return undefined;
}

/**
 * Handles a lost connection to `node`, which may have been unreachable or killed, or may have stopped acknowledging
 * messages. This affects every call that is waiting for a response from that node:
 *
 * - If retries are enabled, the call is immediately resent to the next replica. A call that has tried every replica
 *   backs off first.
 * - If retries are disabled, the call ends. The outcome of a write is then indeterminate, because the request may have
 *   arrived before the disconnect.
 *
 * @returns The results of the calls that ended.
 */
export function onDisconnect(caller: RpcClient, node: NodeId, route: Route): readonly CallResult[] {
  if (caller.layers !== undefined) return onGuardedDisconnect(caller, node, route);
  forgetNode(caller, route, node);
  const ended: CallResult[] = [];
  for (const [slot, call] of caller.calls) {
    // Skip calls to other nodes, and calls that are in backoff, which are not waiting for a response. A call in backoff
    // is recognized by having no timeout timer to cancel.
    if (call.node !== node || !route.ctx.cancelTimer("timeout", slot)) continue;
    const next = nextNode(caller, route, call);
    caller.hasNeededRetry = true;
    if (!caller.options.retry) {
      ended.push(abandonCall(caller, slot, call, "disconnected", route));
    } else if (next === node || call.hops + 1 >= route.replicas.length) {
      backOff(caller, slot, call, route);
    } else {
      call.hops++;
      call.node = next;
      sendPlainAttempt(caller, slot, call, route, route.ctx.monotonicTime());
    }
  }
  return ended;
}

/** Returns the states in which a caller's policy restricts traffic at `nowUs`, such as an open circuit breaker. */
export function cooldownsOf(caller: RpcClient, nowUs: number): Cooldown[] {
  return caller.layers === undefined ? [] : layerCooldowns(caller, nowUs);
}

/** Returns a caller's progress toward exhausting its retry budget and opening its circuit breaker. */
export function countdownsOf(caller: RpcClient): Countdown[] {
  return caller.layers === undefined ? [] : layerCountdowns(caller);
}
