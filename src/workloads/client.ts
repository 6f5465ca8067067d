import { BugError, countBetween, DenseMap, rateAt, timeUntilCount, type RateCurve } from "../base/index.ts";
import {
  addCallLatency,
  beginCall,
  callsInFlight,
  changePolicy,
  callerBurst,
  cooldownsOf,
  countdownsOf,
  createLatencyBreakdown,
  createRpcClient,
  describeLayers,
  describeOpenBreakers,
  DISCOVERY_MESSAGES,
  isAdaptiveCaller,
  LATENCY_COMPONENT,
  describeResolver,
  LOOKUP_MEASURES,
  onAnswer,
  onCallTimer,
  onLookupTimer,
  resolverCooldowns,
  RESOLVER_TIMERS,
  resolversOf,
  untriggeredDiscovery,
  onDisconnect,
  onDiscoveryUpdate,
  onResponse,
  outstandingOf,
  queueModelOf,
  reactionsOf,
  RESUBSCRIBE_INTERVAL_US,
  RPC_TIMERS,
  saturationOf,
  selectUser,
  shareClient,
  spentReserveOf,
  subscribe,
  takeResult,
  untriggeredLayers,
  userOf,
  userPolicies,
  type Answer,
  type CallPolicy,
  type CallResult,
  type DiscoveryUpdate,
  type Edge,
  suppressesOn,
  type LatencyBreakdown,
  type RequestContext,
  type RpcClient,
} from "../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  describeOperation,
  isLightTailed,
  meanUs,
  NO_NODE,
  NO_SPAN,
  type ClientReply,
  type ClientRequest,
  type Context,
  type Distribution,
  type Load,
  type NodeDescription,
  type NodeId,
  type NodeNames,
  type Operation,
  type Program,
  type UpdateStep,
  payloadOf,
} from "../runtime/index.ts";
import { hasDefiniteResult, type HistoryEntry, type Value } from "../history/index.ts";
import { clientMeasures, measureClient } from "./client-measures.ts";
import {
  conflictBackoffUs,
  MAX_ROUNDED_RATE,
  remember,
  type Arrivals,
  type ClientMemory,
  type ClientOptions,
  type Update,
  type Workload,
} from "./workload.ts";

/** The state of a client node, which runs one client or several independent ones (users). Plain data. */
export interface ClientState {
  options: ClientOptions;
  /** An RPC client with one edge. */
  readonly rpc: RpcClient;
  /** The context that all requests share, excluding the span. Undefined if there is nothing to propagate. */
  readonly context: RequestContext | undefined;
  /** The client's start time on the monotonic clock, in microseconds. */
  readonly startUs: number;
  /** Request rates set by `load` faults, oldest first. The last entry overrides the workload's own rate. */
  loads?: { readonly id: number | undefined; readonly curve: RateCurve }[];
  /**
   * When the client will start its next operation. Set only if that time is computed from the request rate as a
   * function of time (a `RateCurve`), rather than by sampling a delay.
   */
  arrival?: Arrival;
  /** The number of operations generated. */
  drawn: number;
  /** The memory of each user, allocated on first use. */
  readonly memories: (ClientMemory | undefined)[];
  outcomes: { ok: number; fail: number; info: number };
  /**
   * Counts of requests by outcome. A read-modify-write counts as one request here, whereas the `outcomes` field counts
   * each of its reads and `cas` operations.
   *
   * `attempts` is the total number of attempts of all completed requests, including retries. A read-modify-write
   * contributes only the attempts of its final operation.
   */
  readonly requests: {
    started: number;
    succeeded: number;
    failed: number;
    unknown: number;
    attempts: number;
    /** The successes for which a fallback replaced part of the response. */
    degraded: number;
    /** The successes that exceeded the latency threshold of the SLO. */
    slow: number;
  };
  /** The total latency breakdown of successful operations. */
  readonly time: LatencyBreakdown;
  /**
   * The read-modify-write sequences (a read followed by a `cas`) in progress, each keyed by the ID of its latest RPC.
   * Set only if the workload generates such sequences.
   */
  updates?: DenseMap<Update>;
}

/**
 * Describes the wait for the client's next operation when the request rate can vary over time.
 *
 * The wait starts at `fromUs` and ends at `dueUs`. `count` is its length as a multiple of the mean interval between
 * operations. For example, at 100 operations per second, the mean interval is 10 ms, so a `count` of 1.5 takes 15 ms.
 * If the rate varies, the wait ends when the integral of the rate reaches `count`.
 *
 * Both times keep their fractions of a microsecond, so that rounding errors do not accumulate.
 */
interface Arrival {
  readonly fromUs: number;
  readonly count: number;
  readonly dueUs: number;
}

/**
 * Creates the client program. The workload chooses the operations, and the RPC client sends them. Each operation is
 * recorded in a Jepsen-style history with one of these outcomes:
 *
 * - `ok`: the store reported success.
 * - `fail` without an error: the comparison of a `cas` failed.
 * - `fail` with an error: a read got no response (reads have no side effects), or the store definitely rejected the
 *   operation's only attempt.
 * - `info`: a write or `cas` was abandoned because no node responded or every node redirected it. Its process is
 *   retired, and the client continues as a new process.
 *
 * Choosing an operation and its first node consumes the same random numbers regardless of the store's behavior, so all
 * variants of a scenario get the same load.
 */
export function createClient(
  workload: Workload,
): Program<ClientState, ClientRequest | ClientReply | DiscoveryUpdate | Answer, ClientOptions> {
  const client = new Client(workload);
  const isOpenLoop = workload.arrivals.kind === "open";
  const { Subscribe } = DISCOVERY_MESSAGES;
  const hasResolver = workload.hasResolver === true;
  return {
    name: "client",
    messages: {
      Request: CLIENT_MESSAGES["Request"]!,
      ...(workload.hasDirectory === true ? { Subscribe } : {}),
      Cancel: { family: "client" },
      ...(hasResolver && { Lookup: { family: "other" } }),
    },
    timers: [
      "next",
      "step",
      ...RPC_TIMERS,
      ...(workload.hasDirectory === true ? ["renew"] : []),
      ...(workload.generator.freshValue === undefined ? [] : ["again"]),
      ...(hasResolver ? RESOLVER_TIMERS : []),
    ],
    init: (options, ctx) => client.init(options, ctx),
    onMessage(state, from, message, ctx) {
      if (message.kind === "Response") onResponse({ rpc: state.rpc, ctx }, from, message);
      else if (message.kind === "Named") onDiscoveryUpdate(edgeOf(state), message);
      else if (message.kind === "Answer") onAnswer({ rpc: state.rpc, ctx }, message);
      client.takeResults(state, ctx);
    },
    onTimer: (state, name, ctx, key) => client.onTimer(state, name, ctx, key),
    onRestart: (_durable, ctx, options) => client.init(options, ctx),
    network: {
      onDisconnect(state, peer, reason, ctx) {
        onDisconnect({ rpc: state.rpc, ctx }, peer, reason);
        client.takeResults(state, ctx);
      },
    },
    timing: {
      stream: "client",
      ignoresWallClock: true,
      onReseed: (state, ctx) => client.onReseed(state, ctx),
      ...(isOpenLoop && { onResume: (state, expired, ctx) => client.onResume(state, expired, ctx) }),
    },
    config: {
      reconfigurable: ["policy"],
      onReconfigure(state, { policy }, ctx) {
        state.options = { ...state.options, policy: policy as CallPolicy };
        changePolicy({ rpc: state.rpc, ctx }, 0, state.options.policy);
        client.takeResults(state, ctx);
      },
      untriggeredOptions: (state) => ({
        maxOperations: !hasReachedLimit(state) && "never reached",
        ...untriggeredLayers("policy", [edgeOf(state).layers]),
        ...(hasResolver && untriggeredDiscovery(resolversOf(state.rpc))),
      }),
    },
    client: {
      hasFinished: (state, nowUs) => client.hasFinished(state, nowUs),
      onOperation(state, operation, ctx) {
        client.onOperation(state, operation, ctx);
        client.takeResults(state, ctx);
      },
      ...(isOpenLoop && { onLoad: (state, load, ctx) => client.onLoad(state, load, ctx) }),
    },
    metrics: {
      measures: hasResolver ? { ...clientMeasures, ...LOOKUP_MEASURES } : clientMeasures,
      measure(state, nowUs) {
        const values = measureClient(state, client.loadAt(state, nowUs), nowUs);
        return hasResolver ? [...values, ...Object.values(edgeOf(state).discovery!.resolver.counts)] : values;
      },
      isSteady: (state, nowUs) =>
        client.isLoadSteady(state, nowUs) &&
        (edgeOf(state).layers.limit === undefined ||
          userPolicies(state.rpc).every((user) => callerBurst(user, nowUs) === 0)),
    },
    recovery: {
      scriptStartUs: workload.steps.reduce((us, { atUs }) => Math.min(us, atUs), Infinity),
      cooldowns: ({ rpc }, nowUs) => [
        ...userPolicies(rpc).flatMap((user) => cooldownsOf(user, nowUs)),
        ...resolversOf(rpc).flatMap((resolver) => resolverCooldowns(resolver, nowUs)),
      ],
      reactions: ({ rpc }) => userPolicies(rpc).flatMap(reactionsOf),
      countdowns: ({ rpc }) => userPolicies(rpc).flatMap(countdownsOf),
      isAdaptive: (state) => isAdaptiveCaller(edgeOf(state)),
      spentReserve: ({ rpc }) => userPolicies(rpc).map(spentReserveOf).find(Boolean),
      queueModel: (state) => (isSteady(workload, state.options) ? queueModelOf([edgeOf(state)]) : undefined),
      saturation: (state) => [saturationOf(edgeOf(state))],
      outstanding(state) {
        const { load, policy } = state.options;
        return load?.thinkTime !== undefined || policy.bulkhead !== undefined ? outstandingOf(state.rpc) : [];
      },
    },
    display: {
      scriptedKeys: [...new Set(workload.steps.flatMap(({ key }) => key ?? []))],
      describe,
      describeMessage: describeClient,
      assumptions: [
        "Clients do not crash.",
        "A client forgets a request once it receives a response or abandons the request.",
      ],
    },
  };
}

/** A closed-loop client without a think time waits this long after a request that failed instantly, so that time advances. */
const INSTANT_FAILURE_WAIT_US = 1000;

/** Call handles that distinguish generated operations from scripted operations. */
const GENERATED = 1;
const SCRIPTED = 0;

/** The event handlers for one workload. Holds no simulation state. */
class Client {
  readonly #workload: Workload;

  constructor(workload: Workload) {
    this.#workload = workload;
  }

  init(options: ClientOptions, ctx: Context): ClientState {
    const startUs = ctx.monotonicTime();
    const { index, to, priority } = options;
    const users = userCountOf(options);
    // A client without a `tenant` setting is its own tenant. It sends its name explicitly, because a server behind an
    // intermediary cannot see the original sender.
    const tenant = options.tenant ?? (to === undefined || ctx.isStore(to) ? undefined : ctx.nameOf(ctx.self));
    // List the fields explicitly. V8 gives each object created by a spread its own hidden class, which slows down the
    // handlers.
    const state: { -readonly [field in keyof ClientState]: ClientState[field] } = {
      options,
      startUs,
      rpc: createRpcClient([options], ctx, { first: index, step: this.#workload.clients }),
      context: (tenant ?? priority) === undefined ? undefined : { untilUs: Infinity, tenant, priority },
      drawn: 0,
      memories: new Array<undefined>(users).fill(undefined),
      outcomes: { ok: 0, fail: 0, info: 0 },
      requests: { started: 0, succeeded: 0, failed: 0, unknown: 0, attempts: 0, degraded: 0, slow: 0 },
      time: createLatencyBreakdown(),
    };
    if (users > 1) shareClient(state.rpc, users, startUs);
    if (this.#workload.generator.freshValue !== undefined) state.updates = new DenseMap();
    if (options.directory !== undefined) this.#subscribe(options.directory, ctx);
    this.#workload.steps.forEach((step, position) => {
      if (step.client === index) ctx.setTimer("step", step.atUs, position);
    });
    for (let user = 0; user < this.#timerCount(state); user++)
      this.#armNext(state, this.#workload.fromUs, ctx, user);
    return state;
  }

  onTimer(state: ClientState, name: string, ctx: Context, key: number): void {
    if (name === "next") this.#onNext(state, key, ctx);
    else if (name === "step") this.onOperation(state, this.#workload.steps[key]!, ctx);
    else if (name === "again") this.#beginUpdate(state, takeUpdate(state.updates!, key), ctx);
    else if (name === "renew") this.#subscribe(state.options.directory!, ctx);
    else if (RESOLVER_TIMERS.includes(name)) onLookupTimer({ rpc: state.rpc, ctx }, name, key);
    else onCallTimer({ rpc: state.rpc, ctx }, name, key);
    this.takeResults(state, ctx);
  }

  #subscribe(directory: readonly NodeId[], ctx: Context): void {
    subscribe(directory, ctx);
    ctx.setTimer("renew", RESUBSCRIBE_INTERVAL_US);
  }

  hasFinished({ drawn, options, startUs }: ClientState, nowUs: number): boolean {
    return drawn >= options.limit || nowUs - startUs >= this.#workload.untilUs;
  }

  /** Returns the number of `next` timers. Closed-loop users have one each, and open-loop users share one. */
  #timerCount({ options }: ClientState): number {
    return this.#workload.arrivals.kind === "closed" ? userCountOf(options) : 1;
  }

  #onNext(state: ClientState, timerKey: number, ctx: Context): void {
    const { arrivals } = this.#workload;
    if (this.hasFinished(state, ctx.monotonicTime())) return;
    const user = arrivals.kind === "open" ? arrivingUser(state, arrivals.gap, ctx) : timerKey;
    if (hasOperationsLeft(state, user)) this.#generate(state, user, ctx);
    if (arrivals.kind === "open") this.#armNext(state, 0, ctx);
  }

  #generate(state: ClientState, user: number, ctx: Context): void {
    const memory = this.#memoryOf(state, user);
    state.drawn++;
    memory.drawn++;
    const operation = this.#workload.generator.draw(() => ctx.random(), memory);
    const [node, jitter] = [ctx.random(), ctx.random()];
    if (operation.isUpdate === true) {
      const id = state.options.index + this.#workload.clients * state.drawn;
      const [startUs, latency] = [ctx.monotonicTime(), createLatencyBreakdown()];
      this.#beginUpdate(
        state,
        { id, startUs, latency, key: operation.key, user, node, jitter, conflicts: 0, lastBackoffUs: 0 },
        ctx,
      );
    } else this.#begin(state, user, operation, GENERATED, node, jitter, ctx);
  }

  /**
   * Starts a scripted operation immediately in its own process, regardless of calls in flight. Consumes no random
   * numbers.
   */
  onOperation(state: ClientState, operation: Operation, ctx: Context): void {
    this.#begin(state, 0, operation, SCRIPTED, 0, 0.5, ctx);
  }

  /**
   * Applies a load change. Constant arrivals keep their phase. Poisson arrivals are memoryless, so the next one is
   * resampled.
   */
  onLoad(state: ClientState, load: Load | undefined, ctx: Context): void {
    const { arrivals, fromUs } = this.#workload;
    if (arrivals.kind !== "open") return;
    const nowUs = ctx.monotonicTime() - state.startUs;
    const before = curveOf(state, arrivals) ?? steadyCurve(arrivals.gap);
    const sinceUs = load?.sinceUs === undefined ? nowUs : load.sinceUs - state.startUs;
    setLoad(state, load, rateAt(before, sinceUs), sinceUs);
    ctx.cancelTimer("next");
    const { arrival } = state;
    if (arrivals.gap.kind === "constant" && arrival !== undefined) {
      const count = remainingCount(arrival, before, nowUs);
      this.#armOnCurve(
        state,
        curveOf(state, arrivals) ?? steadyCurve(arrivals.gap),
        Math.max(nowUs, arrival.fromUs),
        count,
        ctx,
      );
    } else {
      delete state.arrival;
      this.#armNext(state, Math.max(0, fromUs - nowUs), ctx);
    }
  }

  /**
   * If the client's next operation became due while the client was paused, skips that operation and schedules a later
   * one. Otherwise, a paused group of clients would resume with a burst of requests.
   */
  onResume(state: ClientState, expired: readonly string[], ctx: Context): void {
    if (!expired.includes("next")) return;
    ctx.cancelTimer("next");
    this.#armNext(state, 0, ctx);
  }

  /** Returns the target rate at `nowUs` on the client's clock, in operations per second. */
  loadAt(state: ClientState, nowUs: number): number {
    const { arrivals, fromUs } = this.#workload;
    const sinceUs = nowUs - state.startUs;
    if (arrivals.kind !== "open" || sinceUs < fromUs || this.hasFinished(state, nowUs)) return 0;
    const changing = curveOf(state, arrivals);
    return (changing === undefined ? 1 / meanUs(arrivals.gap) : rateAt(changing, sinceUs)) * 1e6;
  }

  /** Whether `loadAt` keeps its value until the next event. */
  isLoadSteady(state: ClientState, nowUs: number): boolean {
    const { arrivals, fromUs, untilUs } = this.#workload;
    if (arrivals.kind !== "open" || this.hasFinished(state, nowUs)) return true;
    return nowUs - state.startUs >= fromUs && untilUs === Infinity && curveOf(state, arrivals) === undefined;
  }

  #memoryOf({ options, memories }: ClientState, user: number): ClientMemory {
    return (memories[user] ??= {
      index: options.index + user,
      clients: this.#workload.clients,
      written: 0,
      drawn: 0,
      seen: undefined,
      seenEarlier: undefined,
    });
  }

  #beginUpdate(state: ClientState, update: Update, ctx: Context): void {
    this.#sendUpdateRequest(state, update, { f: "read", key: update.key, value: null }, ctx);
  }

  /** Sends the next request of a read-modify-write update, and stores the update under that request's ID. */
  #sendUpdateRequest(state: ClientState, update: Update, operation: Operation, ctx: Context): void {
    const { id, user, node, jitter, conflicts } = update;
    const position = operation.f === "read" && conflicts === 0 ? "first" : "inner";
    this.#begin(state, user, operation, GENERATED, node, jitter, ctx, { id, position });
    state.updates!.set(edgeOf(state).lastId, update);
  }

  #begin(
    state: ClientState,
    user: number,
    { f, key, value, endpoint, scans }: Operation,
    handle: typeof GENERATED | typeof SCRIPTED,
    nodeDraw: number,
    jitter: number,
    ctx: Context,
    step?: UpdateStep,
  ): void {
    const operation = { f, key, value, operationId: ctx.nextOperationId(), endpoint, scans };
    const isReadOnly = this.#workload.generator.isReadOnly(operation);
    const own = contextOf(state, user, ctx);
    const context = ctx.recordsSpans ? withRootSpan(own, operation, ctx) : own;
    const options = { handle, isReadOnly, nodeDraw, jitter, context, pinned: undefined };
    selectUser(state.rpc, user);
    const { session } = beginCall({ rpc: state.rpc, ctx }, 0, operation, options);
    const entry = entryOf("invoke", session, operation, value);
    if (step !== undefined) entry.update = step;
    if (step?.position !== "inner") state.requests.started++;
    ctx.record(entry);
  }

  /** Records the results of the calls that have ended. */
  takeResults(state: ClientState, ctx: Context): void {
    for (let ended = takeResult(state.rpc); ended !== undefined; ended = takeResult(state.rpc))
      this.#onEnd(state, ended, ctx);
  }

  #onEnd(state: ClientState, ended: CallResult, ctx: Context): void {
    const { call, type, error, response } = ended;
    const value = payloadOf(ended.value);
    const { session, operation } = call;
    if (ctx.recordsSpans) ctx.endSpan(call.context?.span ?? NO_SPAN, error);
    // A `fail` response without an `error` means that the comparison of a `cas` failed, and the metrics count it as a
    // successful request. For any other operation, such a response is a bug in the store and would inflate the success
    // count, so throw.
    if (type === "fail" && hasDefiniteResult(ended) && operation.f !== "cas")
      throw new BugError(
        `a "fail" response to a ${operation.f} requires an \`error\`; only a cas can fail without one`,
      );
    state.outcomes[type]++;
    const { resultOf } = this.#workload.generator;
    if (type === "ok" && resultOf !== undefined)
      remember(this.#memoryOf(state, userOf(state.rpc, call)), operation.key, resultOf(operation, value));
    const entry = entryOf(type, session, operation, value);
    if (type === "ok" && response?.isDegraded === true) {
      entry.isDegraded = true;
      state.requests.degraded++;
    }
    if (error !== undefined) entry.error = error;
    if (state.updates?.get(call.id) !== undefined) {
      this.#onUpdateStep(state, takeUpdate(state.updates, call.id), ended, entry, ctx);
      return;
    }
    if (hasDefiniteResult(ended)) {
      const time = createLatencyBreakdown();
      addCallLatency(time, ended, ctx.monotonicTime());
      recordLatency(state, entry, time, ctx.monotonicTime() - call.sinceUs);
    }
    ctx.record(entry);
    this.#endRequest(state, ended, hasDefiniteResult(ended), ctx);
  }

  /**
   * Handles the result of one operation of a read-modify-write update. After the read, sends the compare-and-set. After
   * a conflict, schedules a retry if one is allowed. Otherwise, ends the update.
   */
  #onUpdateStep(state: ClientState, update: Update, ended: CallResult, entry: NewEntry, ctx: Context): void {
    const { call, type, value } = ended;
    const nowUs = ctx.monotonicTime();
    const hasRead = type === "ok" && call.operation.f === "read";
    const isConflict = type === "fail" && hasDefiniteResult(ended);
    if (isConflict) update.conflicts++;
    if (isConflict) edgeOf(state).layers.triggered.retry = true;
    const mayRetry = isConflict && !suppressesOn(edgeOf(state), "repeats", ctx);
    const waitUs = mayRetry ? conflictBackoffUs(state.options, update, call.id) : -1;
    entry.update = { id: update.id, position: hasRead || waitUs >= 0 ? "inner" : "last" };
    if (hasDefiniteResult(ended)) addCallLatency(update.latency, ended, nowUs);
    if (type === "ok" && !hasRead)
      recordLatency(state, entry, updateLatency(update, nowUs), nowUs - update.startUs);
    ctx.record(entry);
    if (hasRead) {
      const fresh = this.#workload.generator.freshValue!(this.#memoryOf(state, update.user));
      this.#sendUpdateRequest(state, update, { f: "cas", key: update.key, value: [value, fresh] }, ctx);
    } else if (waitUs >= 0) {
      update.lastBackoffUs = waitUs;
      state.updates!.set(call.id, update);
      ctx.setTimer("again", Math.round(waitUs), call.id);
    } else {
      this.#endRequest(state, ended, type === "ok", ctx);
    }
  }

  #endRequest(state: ClientState, { call, type }: CallResult, isSuccess: boolean, ctx: Context): void {
    state.requests.attempts += call.attempts;
    if (isSuccess) state.requests.succeeded++;
    else if (type === "info") state.requests.unknown++;
    else state.requests.failed++;
    if (call.handle !== GENERATED || this.#workload.arrivals.kind !== "closed") return;
    const isInstant = !isSuccess && call.sinceUs === ctx.monotonicTime();
    this.#armNext(state, 0, ctx, userOf(state.rpc, call), isInstant ? INSTANT_FAILURE_WAIT_US : 0);
  }

  /** @param zeroThinkUs - Replaces a think time of 0. */
  #armNext(state: ClientState, waitUs: number, ctx: Context, user = 0, zeroThinkUs = 0): void {
    const { arrivals } = this.#workload;
    if (arrivals.kind === "none" || state.drawn >= state.options.limit) return;
    if (arrivals.kind === "closed") {
      if (hasOperationsLeft(state, user))
        ctx.setTimer("next", waitUs + (ctx.sampleUs(arrivals.thinkTime) || zeroThinkUs), user);
      return;
    }
    const { gap } = arrivals;
    const curve = curveOf(state, arrivals);
    const fromUs = ctx.monotonicTime() - state.startUs + waitUs;
    // Count from the unrounded time of the last arrival so that rounding errors do not accumulate.
    const { arrival } = state;
    const isOverdue = arrival !== undefined && Math.round(arrival.dueUs) < fromUs;
    const exactUs = arrival === undefined || isOverdue ? fromUs : arrival.dueUs;
    if (gap.kind === "constant") {
      const rates = curve ?? steadyCurve(gap);
      let count = arrival === undefined ? (state.options.phase ?? 1) : 1;
      if (isOverdue) count = remainingCount(arrival, rates, fromUs);
      this.#armOnCurve(state, rates, exactUs, count, ctx);
    } else if (curve === undefined) {
      ctx.setTimer("next", waitUs + ctx.sampleUs(gap));
    } else {
      const isFast = rateAt(curve, fromUs) > MAX_ROUNDED_RATE;
      this.#armOnCurve(state, curve, isFast ? exactUs : fromUs, ctx.sampleUs(gap) / meanUs(gap), ctx);
    }
  }

  onReseed(state: ClientState, ctx: Context): void {
    const { arrivals } = this.#workload;
    if (arrivals.kind === "none" || faultCurveOf(state) !== undefined) return;
    const gap = arrivals.kind === "open" ? arrivals.gap : arrivals.thinkTime;
    const isChanging = arrivals.kind === "open" && arrivals.followsCurve === true;
    if (gap.kind !== "exponential" || isChanging) return;
    for (let user = 0; user < this.#timerCount(state); user++)
      if (ctx.cancelTimer("next", user)) ctx.setTimer("next", ctx.sampleUs(gap), user);
  }

  #armOnCurve(state: ClientState, curve: RateCurve, fromUs: number, count: number, ctx: Context): void {
    const dueUs = fromUs + (timeUntilCount(curve, fromUs, count) ?? Infinity);
    state.arrival = { fromUs, count, dueUs };
    // At a rate of zero, no arrival is due until the load changes.
    if (dueUs < Infinity) ctx.setTimer("next", state.startUs + Math.round(dueUs) - ctx.monotonicTime());
  }
}

function userCountOf({ users }: ClientOptions): number {
  return users?.count ?? 1;
}

function hasOperationsLeft({ memories, options }: ClientState, user: number): boolean {
  return (memories[user]?.drawn ?? 0) * userCountOf(options) < options.limit;
}

/** Returns whether any user has started `maxOperations` operations. */
function hasReachedLimit(state: ClientState): boolean {
  return (
    state.drawn >= state.options.limit || state.memories.some((_, user) => !hasOperationsLeft(state, user))
  );
}

/**
 * Returns the user of an open-loop arrival. Assigning Poisson arrivals at random splits them into independent Poisson
 * processes, and assigning constant arrivals in turn staggers the users evenly.
 */
function arrivingUser({ options: { users }, drawn }: ClientState, gap: Distribution, ctx: Context): number {
  if (users === undefined) return 0;
  return gap.kind === "constant" ? drawn % users.count : Math.floor(ctx.random() * users.count);
}

/** Returns the context of a user's requests. Without a `tenant` setting, each user is its own tenant. */
function contextOf(
  { options, context }: ClientState,
  user: number,
  ctx: Context,
): RequestContext | undefined {
  const { users, tenant, priority, to } = options;
  if (users === undefined || tenant !== undefined || (to !== undefined && ctx.isStore(to))) return context;
  return { untilUs: Infinity, tenant: `${users.prefix}${user + 1}`, priority };
}

/**
 * Returns how much of the interval between two operations is left at `nowUs`, as a fraction. For example, with one
 * operation every 10 ms, the result is 0.3 if the next one is due in 3 ms. Operations that the client missed while
 * paused are skipped.
 *
 * Used for constant (not Poisson) arrivals, so that they keep their phase after a pause or a rate change.
 */
function remainingCount(arrival: Arrival, curve: RateCurve, nowUs: number): number {
  const count = arrival.count - countBetween(curve, arrival.fromUs, nowUs);
  return Math.round(arrival.dueUs) < nowUs ? count - Math.ceil(count) + 1 : Math.max(0, count);
}

function faultCurveOf({ loads }: ClientState): RateCurve | undefined {
  return loads?.at(-1)?.curve;
}

/**
 * Applies a change of the client's request rate. `state.loads` is a stack of `load` faults, and the fault on top
 * determines the rate. There are three cases:
 *
 * - `load` is new: pushes it. The rate ramps from its current value to the fault's target rate.
 * - `load` is already on the stack: pops the faults above it, which have ended. The rate follows the original ramp of
 *   `load` again.
 * - `load` is undefined: clears the stack, which restores the workload's own rate.
 *
 * @param perUs - The current request rate, in operations per microsecond.
 */
function setLoad(state: ClientState, load: Load | undefined, perUs: number, nowUs: number): void {
  if (load === undefined) {
    delete state.loads;
    return;
  }
  const loads = (state.loads ??= []);
  const index = loads.findLastIndex(({ id }) => id === load.id);
  if (index >= 0) loads.length = index + 1;
  else
    loads.push({
      id: load.id,
      curve: [
        [nowUs, perUs],
        [nowUs + load.rampUs, load.perUs * userCountOf(state.options)],
      ],
    });
}

/**
 * Adds the latency breakdown of a successful request to the client's totals. Also attaches it to `entry`, the history
 * entry that records the request's completion, unless all of the time was spent in the store. Marks the entry
 * if the request missed the SLO's latency threshold.
 */
function recordLatency(state: ClientState, entry: NewEntry, time: LatencyBreakdown, latencyUs: number): void {
  if (latencyUs > (state.options.sloLatencyUs ?? Infinity)) {
    entry.isSlow = true;
    state.requests.slow++;
  }
  for (let part = 0; part < time.length; part++) {
    state.time[part]! += time[part]!;
    if (part !== LATENCY_COMPONENT.store && time[part] !== 0) entry.spent = time;
  }
}

/**
 * Returns the latency breakdown of a successful read-modify-write: a read and a `cas`, repeated after each conflict.
 * The time between these operations counts as backoff.
 */
function updateLatency({ startUs, latency }: Update, nowUs: number): LatencyBreakdown {
  const betweenUs = nowUs - startUs - latency.reduce((total, us) => total + us, 0);
  return latency.with(LATENCY_COMPONENT.backoff, latency[LATENCY_COMPONENT.backoff]! + betweenUs);
}

function takeUpdate(updates: DenseMap<Update>, id: number): Update {
  const update = updates.get(id)!;
  updates.delete(id);
  return update;
}

/** Adds the root span of an operation's trace to its context. */
function withRootSpan(
  context: RequestContext | undefined,
  operation: Operation,
  ctx: Context,
): RequestContext {
  const attributes = { operation: operation.operationId! };
  const span = ctx.startSpan({ kind: "internal", name: "request", parent: NO_SPAN, attributes });
  return { untilUs: Infinity, ...context, span };
}

function edgeOf({ rpc }: ClientState): Edge {
  return rpc.edges[0]!;
}

/**
 * Returns the client's request rate as a function of time, if a `load` fault or the workload defines such a function.
 * Otherwise, returns undefined: the rate is constant, and the delay between operations comes directly from
 * `arrivals.gap`.
 */
function curveOf(
  state: ClientState,
  { followsCurve }: Extract<Arrivals, { kind: "open" }>,
): RateCurve | undefined {
  return faultCurveOf(state) ?? (followsCurve && state.options.load!.rate);
}

function steadyCurve(gap: Distribution): RateCurve {
  return [[0, 1 / meanUs(gap)]];
}

type NewEntry = Omit<HistoryEntry, "timeUs"> & {
  error?: string;
  endpoint?: string;
  isDegraded?: true;
  isSlow?: true;
  update?: UpdateStep;
  spent?: LatencyBreakdown;
};

/** Creates a history entry, omitting the key if the operation has none. */
function entryOf(
  type: HistoryEntry["type"],
  process: number,
  { f, key, endpoint }: Operation,
  value: Value,
): NewEntry {
  if (endpoint !== undefined) return { type, process, f, key, value, endpoint };
  return key === "" ? { type, process, f, value } : { type, process, f, key, value };
}

function describeClient(message: ClientRequest | ClientReply | DiscoveryUpdate | Answer): string {
  if (message.kind === "Request") return describeOperation(message);
  return message.kind === "Response" ? message.outcome : "";
}

function describe(state: ClientState, names: NodeNames, nowUs: number): NodeDescription {
  const { ok, fail, info } = state.outcomes;
  const calls = callsInFlight(state.rpc).map((call): readonly [string, string] => [
    describeOperation(call.operation),
    `waiting for ${call.open?.lookupSinceUs !== undefined ? "a lookup" : call.node === NO_NODE ? "the bulkhead" : names(call.node)} since ${call.sinceUs / 1e6} s${call.attempts > 1 ? `, attempt ${call.attempts}` : ""}`,
  ]);
  const completed = ["completed", `${ok} ok, ${fail} fail, ${info} unknown`] as const;
  const { users } = state.options;
  // A target or a circuit breaker belongs to one user, so it does not describe a shared node.
  if (users !== undefined)
    return { rows: [["clients", String(users.count)], ...calls.slice(0, 8), completed] };
  const obstacles = describeOpenBreakers(state.rpc.edges, nowUs);
  return {
    ...(obstacles.length > 0 && { obstacles }),
    rows: [
      ["target", formatTarget(state, names)],
      ...resolversOf(state.rpc).map((resolver) => describeResolver(resolver, names, nowUs)),
      ...calls.slice(0, 8),
      completed,
      ...describeLayers(edgeOf(state), nowUs),
    ],
  };
}

function formatTarget(state: ClientState, names: NodeNames): string {
  const { target } = state.options;
  if (typeof target === "number") return names(target);
  const usesHint = target === "leader-hint" || target === "named";
  const { hint } = edgeOf(state);
  return usesHint && hint !== undefined ? `${target}: ${names(hint)}` : target;
}

/**
 * Returns whether a client sends single requests forever, without bursts. Closed-loop clients qualify only with an
 * exponential think time, because a fault leaves the others synchronized.
 */
function isSteady(
  { arrivals, steps, untilUs, hasDirectory }: Workload,
  { limit, load }: ClientOptions,
): boolean {
  const isEndless = untilUs === Infinity && limit >= Number.MAX_SAFE_INTEGER;
  const isSingle = load?.mix !== undefined && (load.mix["update"] ?? 0) === 0;
  if (!isEndless || !isSingle || steps.length > 0 || hasDirectory === true) return false;
  return arrivals.kind === "open" ? isLightTailed(arrivals.gap) : load.thinkTime?.kind === "exponential";
}
