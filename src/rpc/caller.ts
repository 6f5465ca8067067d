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
import { attempt, backOff, endCall, giveUp, isSuccess, sessionOf, tellAnswered } from "./attempt.ts";
import type { Call, EndedCall, Manner } from "./call.ts";
import { guarded } from "./policies.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import type { Layers } from "./policy/layers.ts";
import { firstNode, forgetNode, learn, nextNode, type Target } from "./target.ts";

export interface CallerOptions {
  /** Its place among the callers: 0 ≤ index < callers. */
  readonly index: number;
  /** Varies its jitter and its home replica. Unlike `index`, it does not change when unrelated systems or clients are added. */
  readonly ordinal: number;
  readonly target: Target;
  /** First node of reads, when it is not `target`. */
  readonly reads?: Target;
  /** The nodes that name the one to ask: of target `named`. */
  readonly directory?: readonly NodeId[];
  /** Each request carries the newest token that its session was given (see `ClientRequest`). */
  readonly hasToken?: boolean;
  /** An attempt that is not answered within this is repeated elsewhere, µs. */
  readonly timeoutUs: number;
  /** After this the caller gives up, µs after the call began. */
  readonly deadlineUs: number;
  /** Wait before asking again when a node knew no better one, µs; doubles up to 16 times. */
  readonly backoffUs: number;
  /** Without it, one attempt is all. */
  readonly retry: boolean;
  /** Written into each request, for servers that tell tenants apart or take urgent ones first. */
  readonly tenant?: string;
  readonly priority?: number;
  /** Given, it decides all that the last four would. */
  readonly policy?: CallPolicy;
  /** The nodes that it calls take `Cancel`. */
  readonly canCancel?: boolean;
}

/**
 * The calls of a program to another system: plain data, a part of the program's state.
 *
 * The session and the id of a call name it for ever, and all its attempts carry the same pair: a store that remembers them
 * carries it out once. A session has one call at a time, and none after a call whose outcome is unknown.
 */
export interface Caller {
  options: CallerOptions;
  /** Calls begun so far; also the id of the last one, so that ids rise in every session. */
  begun: number;
  /** Attempts after the first of each call, including those that follow a redirect. Counted when they are sent. */
  resent: number;
  /** Attempts of reads that were sent. */
  readsSent: number;
  /** Successful responses that ended a call, and those to attempts that it no longer waited for. */
  timely: number;
  late: number;
  /** A call or an update has waited for `backoffUs`. */
  hasBackedOff: boolean;
  /** `CallerOptions.retry` has decided whether to repeat a call or an update. */
  hasNeededRetry: boolean;
  /** Sessions used so far, each a process in a history; the k-th has number index + k · callers. */
  processes: number;
  /** Places of sessions that may be used again, last one first. */
  idle: number[];
  /** Calls under way, by place of their session. */
  calls: DenseMap<Call>;
  /** The node that answered last, or was named as the leader. */
  hint: NodeId | undefined;
  /** Number of the configuration in which a directory named `hint`; only a caller with a directory has it. */
  configuration?: number;
  /** Its own replica, by place among the replicas; moves on when that one does not answer. */
  home: number;
  /** The newest token of each session, by its place. */
  readonly tokens: PersistentMap<number, Value>;
  /** The state of its policy; only a caller with a policy has it. */
  layers?: Layers;
}

/** The part of a context that a caller needs: a program with several callers gives each timers of its own. */
export type CallContext = Pick<Context, "send" | "setTimer" | "cancelTimer" | "monotonicTime" | "random">;

/** The way from a handler to the system that it calls. */
export interface Route {
  readonly ctx: CallContext;
  /** The replicas of that system, in order; at least one. */
  readonly replicas: readonly NodeId[];
  /** The number of its callers, who share the numbers of sessions. */
  readonly callers: number;
}

/** The timers of a caller: its program declares them and hands them to `onCallTimer`. */
export const CALLER_TIMERS: readonly string[] = ["timeout", "backoff"];

export function createCaller(options: CallerOptions, replicas: Route["replicas"], nowUs = 0): Caller {
  const caller: Caller = {
    options,
    begun: 0,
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
    : { ...caller, layers: guarded.createLayers(options.policy, nowUs) };
}

/** Sends the first request of a call, and gives its session. */
export function beginCall(caller: Caller, operation: Operation, manner: Manner, route: Route): number {
  const place = caller.idle.pop() ?? caller.processes++;
  if (caller.layers !== undefined) {
    guarded.begin(caller, place, operation, manner, route);
    return sessionOf(caller, place, route);
  }
  const { f, key, value, operationId } = operation;
  const { isReadOnly, isDrawn, jitter, origin } = manner;
  const nowUs = route.ctx.monotonicTime();
  // Every object costs time here, and a spread a hundred times as much as fields that are written out.
  const call: Call = {
    id: ++caller.begun,
    f,
    key,
    value,
    operationId,
    isReadOnly,
    sinceUs: nowUs,
    jitter,
    isDrawn,
    node: firstNode(caller, route, isReadOnly, manner.node),
    attempts: 0,
    hops: 0,
    waits: 0,
    sentUs: nowUs,
    pausedUs: 0,
    pausedSinceUs: 0,
    pooledUs: 0,
    earlier: undefined,
    timing: undefined,
    isStateless: false,
    origin,
  };
  caller.calls.set(place, call);
  return attempt(caller, place, call, route, nowUs);
}

/** A node has answered. Gives the call if it ends by that; late and repeated answers end nothing. */
export function onResponse(
  caller: Caller,
  from: NodeId,
  response: ClientResponse,
  route: Route,
): EndedCall | undefined {
  const place = (response.session - caller.options.index) / route.callers;
  const call = caller.calls.get(place);
  if (call === undefined || call.id !== response.id) {
    if (isSuccess(response)) caller.late++;
    return undefined;
  }
  if (caller.layers !== undefined) return guarded.onResponse(caller, place, call, from, response, route);
  const { outcome, error, token } = response;
  if (token !== undefined && caller.options.hasToken === true) caller.tokens.set(place, token);
  if (isSuccess(response)) caller.timely++;
  if (outcome === "redirect") return onRedirect(caller, place, call, from, response, route);
  if (outcome === "info") return giveUp(caller, place, call, error ?? "unknown", route);
  if (outcome === "ok" || error === undefined) {
    learn(caller, from);
    // Most stores deduplicate attempts. A service does not, so a failed `cas` may have seen the effect of its own other attempt.
    if (
      outcome === "fail" &&
      call.attempts > 1 &&
      (response.spent !== undefined || response.executesRetries === true)
    )
      return giveUp(caller, place, call, "unknown", route);
    tellAnswered(call, response, route.ctx.monotonicTime());
    const value = outcome === "ok" ? (response.value ?? call.value) : call.value;
    return endCall(caller, place, call, outcome, value, undefined, route);
  }
  if (call.isReadOnly || call.attempts === 1)
    return endCall(caller, place, call, "fail", call.value, error, route);
  return call.node === from ? backOff(caller, place, call, route) : undefined;
}

/**
 * A hint is followed at once, and so is a node that asks to be asked again with the token that it gives; but two nodes
 * that name each other are not asked for ever.
 */
function onRedirect(
  caller: Caller,
  place: number,
  call: Call,
  from: NodeId,
  { leader, token }: ClientResponse,
  route: Route,
): EndedCall | undefined {
  if (call.node !== from) return undefined;
  learn(caller, leader);
  const isPointless = leader === from && token === undefined;
  if (leader === undefined || isPointless || call.hops >= 2 || caller.options.target === "named")
    return backOff(caller, place, call, route);
  call.hops++;
  call.node = leader;
  attempt(caller, place, call, route, route.ctx.monotonicTime());
  return undefined;
}

/** One of `CALLER_TIMERS` fired; `place` is its key. Gives the call if its time is over. */
export function onCallTimer(
  caller: Caller,
  name: string,
  place: number,
  route: Route,
): EndedCall | undefined {
  const call = caller.calls.get(place);
  if (call === undefined) return undefined;
  if (caller.layers !== undefined) return guarded.onTimer(caller, name, place, call, route);
  const nowUs = route.ctx.monotonicTime();
  const isLate = nowUs >= call.sinceUs + caller.options.deadlineUs;
  if (name === "backoff") {
    if (isLate) return giveUp(caller, place, call, "no-leader", route);
    call.node = caller.hint ?? nextNode(caller, route, call);
  } else {
    forgetNode(caller, route, call.node);
    caller.hasNeededRetry ||= !isLate;
    if (!caller.options.retry || isLate) return giveUp(caller, place, call, "timed-out", route);
    call.node = nextNode(caller, route, call);
    call.hops = 0;
  }
  attempt(caller, place, call, route, nowUs);
  // Added after `attempt` has saved the previous attempt: if that one is answered late, this backoff did not delay its response.
  if (name === "backoff") call.pausedUs += nowUs - call.pausedSinceUs;
  return undefined;
}

/**
 * The connection to a node is no more: it was not there, was killed, or fell silent. Calls that wait for its answer ask the next
 * node at once, as they would after a time-out; a call that no node was there for backs off. Gives the calls that end by
 * it: those that are not repeated. The request may have arrived before, so the outcome of a write is unknown.
 */
export function onDisconnect(caller: Caller, node: NodeId, route: Route): readonly EndedCall[] {
  if (caller.layers !== undefined) return guarded.onDisconnect(caller, node, route);
  forgetNode(caller, route, node);
  const ended: EndedCall[] = [];
  for (const [place, call] of caller.calls) {
    // A call that backs off has no time-out: it waits for nobody's answer.
    if (call.node !== node || !route.ctx.cancelTimer("timeout", place)) continue;
    const next = nextNode(caller, route, call);
    caller.hasNeededRetry = true;
    if (!caller.options.retry) {
      ended.push(giveUp(caller, place, call, "disconnected", route));
    } else if (next === node || call.hops + 1 >= route.replicas.length) {
      backOff(caller, place, call, route);
    } else {
      call.hops++;
      call.node = next;
      attempt(caller, place, call, route, route.ctx.monotonicTime());
    }
  }
  return ended;
}

/** Returns the cooldowns of a caller's policy at `nowUs`. */
export function cooldownsOf(caller: Caller, nowUs: number): Cooldown[] {
  return caller.layers === undefined ? [] : guarded.cooldowns(caller, nowUs);
}

/** Returns the countdowns of a caller's policy. */
export function countdownsOf(caller: Caller): Countdown[] {
  return caller.layers === undefined ? [] : guarded.countdowns(caller);
}
