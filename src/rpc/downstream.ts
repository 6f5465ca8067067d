import type { ClientReply, Context, NodeId, Operation, PendingUpdate } from "../runtime/index.ts";
import type { EndedCall, Origin } from "./call.ts";
import {
  beginCall,
  createCaller,
  onCallTimer,
  onDisconnect,
  onResponse,
  type CallContext,
  type Caller,
  type Route,
} from "./caller.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import { callsBefore, firstSession, MOST_SYSTEMS, SESSION_STEP } from "./sessions.ts";

/** The configuration of a downstream system that a node calls. */
export interface Called {
  /** The system's key under `services`. */
  readonly to: string;
  /** The index among the node's downstream systems, in [0, `MOST_SYSTEMS`). */
  readonly index: number;
  readonly policy?: CallPolicy | undefined;
}

/** A downstream system and the node's calls to it. */
export interface Downstream {
  readonly to: string;
  readonly caller: Caller;
  /** Maps the session slot of each call to the handle of its upstream request. */
  readonly madeFor: number[];
}

export function createDownstream(
  { to, index, policy: own }: Called,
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
  const caller = createCaller(options, ctx.resolve(to), ctx.monotonicTime());
  caller.begun = callsBefore(ctx.monotonicTime());
  return { to, caller, madeFor: [] };
}

/** Calls a downstream system on behalf of an upstream request, passing on the request's context if it has one. */
export function callFor(
  all: readonly Downstream[],
  { index }: Pick<Called, "index">,
  place: number,
  operation: Operation,
  origin: Origin | undefined,
  ctx: Context,
): void {
  const { caller, madeFor } = all[index]!;
  const isReadOnly = operation.f === "read";
  const manner = { isReadOnly, isDrawn: false, node: ctx.random(), jitter: ctx.random(), origin };
  const session = beginCall(caller, operation, manner, routeTo(all, index, ctx));
  madeFor[placeOf(caller, session)] = place;
}

/** Handles a downstream response. Returns undefined if it does not end a call. */
export function onDownstreamAnswer(
  all: readonly Downstream[],
  from: NodeId,
  reply: ClientReply,
  ctx: Context,
): Answered | undefined {
  const index = (-1 - reply.session) % MOST_SYSTEMS;
  const one = all[index];
  return one === undefined
    ? undefined
    : answered(one, onResponse(one.caller, from, reply, routeTo(all, index, ctx)));
}

/** Handles a timer of a downstream call. The timer's `key` encodes both the system and the session slot. */
export function onDownstreamTimer(
  all: readonly Downstream[],
  name: string,
  key: number,
  ctx: Context,
): Answered | undefined {
  const index = key % all.length;
  const one = all[index]!;
  return answered(one, onCallTimer(one.caller, name, (key - index) / all.length, routeTo(all, index, ctx)));
}

/** Handles a lost connection to a node and returns the calls that end as a result. */
export function onDownstreamDisconnect(
  all: readonly Downstream[],
  node: NodeId,
  ctx: Context,
): readonly Answered[] {
  return all.flatMap((one, index) => {
    const route = routeTo(all, index, ctx);
    if (!route.replicas.includes(node)) return [];
    return onDisconnect(one.caller, node, route).map((ended) => answered(one, ended)!);
  });
}

/** Returns the operation of each call in flight, which may still be retried. */
export function callsInProgress(all: readonly Downstream[]): PendingUpdate[] {
  return all.flatMap(({ to, caller }) =>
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
export interface Answered {
  readonly place: number;
  readonly call: EndedCall;
}

function answered({ caller, madeFor }: Downstream, ended: EndedCall | undefined): Answered | undefined {
  return ended === undefined ? undefined : { place: madeFor[placeOf(caller, ended.session)]!, call: ended };
}

function placeOf({ options }: Caller, session: number): number {
  return (session - options.index) / SESSION_STEP;
}

/**
 * Routes by node, cached for the cluster that ran last. Creating them on every event would cost more than the call
 * itself.
 */
const routes: (readonly Route[] | undefined)[] = [];
const contexts: (Context | undefined)[] = [];

function routeTo(all: readonly Downstream[], index: number, ctx: Context): Route {
  if (contexts[ctx.self] !== ctx) {
    contexts[ctx.self] = ctx;
    routes[ctx.self] = createRoutes(all, ctx);
  }
  return routes[ctx.self]![index]!;
}

function createRoutes(all: readonly Downstream[], ctx: Context): readonly Route[] {
  return all.map(({ to }, place) => ({
    ctx: new CallsContext(ctx, all.length, place),
    replicas: ctx.resolve(to),
    callers: SESSION_STEP,
  }));
}

/** A context that gives each of a node's callers its own timer keys. */
class CallsContext implements CallContext {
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
