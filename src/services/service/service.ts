import {
  RPC_TIMERS,
  callsInProgress,
  cooldownsOf,
  countdownsOf,
  guarded,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  onDownstreamResponse,
  onDownstreamDisconnect,
  onDownstreamTimer,
  outstandingOf,
  reactionsOf,
  saturationOf,
  spentReserveOf,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Context,
  type Ineffective,
  type PendingUpdate,
  type Program,
} from "../../runtime/index.ts";
import { describeService } from "./describe.ts";
import type { Job } from "./jobs.ts";
import { littlesLaw } from "./littles-law.ts";
import { measureService, serviceMeasures } from "./measures.ts";
import { ineffectiveServiceOptions, serviceHonors, type ServiceOptions } from "./options.ts";
import { takeCompleted } from "./processor-sharing.ts";
import { reconfigureService, RECONFIGURABLE_OPTIONS } from "./reconfigure.ts";
import { onCallEnded, onCancel, onQueueTimeout, onRequest, onWorkDone } from "./requests.ts";
import { createService, type ServiceState } from "./state.ts";
import { onPause, resampleServiceTimes, startProcess } from "./work.ts";

/**
 * A stateless service. A request takes a slot or queues for one, runs for its service time, and may then call other
 * systems. The response has the value of the last call that reached a stateful system.
 *
 * Unless a request is canceled, the service keeps working on it after its caller times out, and each retry adds more
 * work. This wasted work is what lets a retry storm outlast its trigger.
 */
export const service: Program<ServiceState, ClientRequest | ClientReply | Cancel, ServiceOptions> = {
  name: "service",
  messages: { ...CLIENT_MESSAGES, Cancel: { family: "client" } },
  timers: ["work", "progress", "pause", "patience", ...RPC_TIMERS],
  workTimers: ["work", "progress", "pause"],
  ignoresWallClock: true,
  init: (options, ctx) => createService(options, ctx),
  onRestart(_durable, ctx, options) {
    const state = createService(options, ctx);
    startProcess(state, ctx.workTime(), ctx);
    return state;
  },

  onMessage(state, from, message, ctx) {
    if (message.kind === "Request") {
      onRequest(state, from, message, ctx);
      return;
    }
    if (message.kind === "Cancel") {
      onCancel(state, message, ctx);
      return;
    }
    const result = onDownstreamResponse(state.downstream, from, message, ctx);
    if (result !== undefined) onCallEnded(state, result, ctx);
  },

  onTimer(state, name, ctx, key) {
    if (name === "work") onWorkDone(state, key, ctx);
    else if (name === "patience") onQueueTimeout(state, key, ctx);
    else if (name === "progress") onProgress(state, ctx);
    else if (name === "pause") onPause(state, ctx);
    else {
      const result = onDownstreamTimer(state.downstream, name, key, ctx);
      if (result !== undefined) onCallEnded(state, result, ctx);
    }
  },

  onDisconnect(state, peer, _reason, ctx) {
    for (const result of onDownstreamDisconnect(state.downstream, peer, ctx)) onCallEnded(state, result, ctx);
  },

  pendingWrites: pendingCalls,
  notes: ["skipped-call"],
  cancels: true,
  reconfigurable: RECONFIGURABLE_OPTIONS,
  onReconfigure: reconfigureService,
  onReseed: resampleServiceTimes,
  describe: describeService,
  cooldowns: ({ downstream, limiter, options, startedUs, coldStartUs }, nowUs, workUs) => [
    ...(workUs < startedUs ? [{ name: "cold start", durationUs: coldStartUs }] : []),
    ...downstream.flatMap(({ caller }) => cooldownsOf(caller, nowUs)),
    ...limitCooldowns(limiter.values(), options.rateLimit, nowUs),
    ...(options.warmUp !== undefined && workUs < startedUs + options.warmUp.duration
      ? [{ name: "warm-up", durationUs: options.warmUp.duration }]
      : []),
  ],
  // With shared cores, the number of requests can grow while the remaining work shrinks.
  isAdaptive: ({ options, adaptiveLimit, downstream }) =>
    (adaptiveLimit ?? options.rateLimit ?? options.cores ?? options.contention) !== undefined ||
    downstream.some(({ caller }) => isAdaptiveCaller(caller)),
  reactions: ({ coldStarts, downstream, limiter, options }) => [
    { name: "a cold start", count: coldStarts },
    ...downstream.flatMap(({ caller }) => reactionsOf(caller)),
    ...limitReactions(limiter.values(), options.rateLimit),
  ],
  countdowns: ({ downstream }) => downstream.flatMap(({ caller }) => countdownsOf(caller)),
  spentReserve: ({ downstream }) => downstream.map(({ caller }) => spentReserveOf(caller)).find(Boolean),
  outstanding: ({ downstream }) => downstream.flatMap(({ caller }) => outstandingOf(caller)),
  hasOtherBottleneck: ({ concurrency, cores, contention, maxInFlight, rateLimit }) =>
    (cores ?? contention ?? rateLimit) !== undefined ||
    (typeof maxInFlight === "number" && maxInFlight < concurrency),
  saturation: ({ callerOf, downstream }) => callerOf.map((index) => saturationOf(downstream[index]!.caller)),
  measures: serviceMeasures,
  measure: measureService,
  invariants: [littlesLaw],
  assumptions: [
    "A service's requests are lost when it crashes.",
    "Accepting a request and sending its response take no time.",
    "A service keeps processing a request that its caller has abandoned. It executes a duplicate request again, unless a stream sent it.",
  ],
  honors: serviceHonors,
  forwards: ["tenant", "priority", "deadline"],
  untriggeredOptions,
  timerlessOptions: ["queueDiscipline", "loadShedding.target", "loadShedding.adaptiveLifo"],
  ineffectiveOptions: ineffectiveServiceOptions,
};

function untriggeredOptions(state: ServiceState, neverFired: (timer: string) => string | false): Ineffective {
  const { options, adaptiveLimit, checks, hadWork, downstream, callerOf } = state;
  const [refused, throttled] = [state.refused + checks.refused, state.throttled + checks.throttled];
  const [shed, expired] = [state.shed + checks.shed, state.expired + checks.expired];
  const calls = options.calls.flat();
  const paths = calls.map(({ policy, at }) =>
    policy === undefined ? "policy" : ["calls", ...at.slice(0, -1), "policy"].join("."),
  );
  const policies = Array.from(new Set(paths)).flatMap((path) => {
    const layers = callerOf.flatMap(
      (caller, index) => (paths[index] === path && downstream[caller]!.caller.layers) || [],
    );
    return layers.length === 0 ? [] : Object.entries(guarded.untriggered(path, layers));
  });
  const noWork = !hadWork && "no request had any service time";
  return {
    concurrency: options.concurrency > 1 && !state.hadOverlap && "never two concurrent requests",
    maxInFlight: refused === 0 && "no request rejected",
    queueSize: refused === 0 && "no request rejected",
    "maxInFlight.minLimit":
      adaptiveLimit !== undefined && !adaptiveLimit.triggered.least && "stopped no decrease",
    "maxInFlight.maxLimit":
      adaptiveLimit !== undefined && !adaptiveLimit.triggered.most && "stopped no increase",
    "maxInFlight.latencyThreshold":
      adaptiveLimit !== undefined && !adaptiveLimit.triggered.timeout && "no request exceeded it",
    blocking: !options.blocking && !state.hadExcess && "never more requests than slots",
    pauses: neverFired("pause") && "no pause began",
    rateLimit: throttled === 0 && "no request throttled",
    loadShedding: shed === 0 && !state.hadNewestFirst && "no request shed",
    "loadShedding.target":
      options.loadShedding?.algorithm === "timeout" &&
      !state.hadShortWait &&
      "no request joined a standing queue",
    "loadShedding.adaptiveLifo":
      !state.hadNewestFirst && "no request overtook another while waiting for a slot",
    queueTimeout: shed + expired === 0 && "no queue timeout",
    queueDiscipline: !state.hadBacklog && "never more than one queued request",
    cores: (!state.hadSharedCore && "never more requests in service than cores") || noWork,
    contention: noWork,
    warmUp: !state.hadWarmUpWork && "no request had any service time during a warm-up",
    ...Object.fromEntries(policies),
    // Not an option. It is reported for `concurrency` if a caller's limit is saturated.
    lastSlot: !state.hadAllSlotsInUse && state.waited + checks.waited === 0 && "never all in use",
    // Not an option. It determines whether the callers' `propagateDeadline` had an effect.
    inheritedDeadline:
      expired === 0 &&
      downstream.every(({ caller }) => caller.layers?.triggered.propagateDeadline !== true) &&
      "never expired",
  };
}

/** Handles all requests whose service time ends now. */
function onProgress(state: ServiceState, ctx: Context): void {
  const { progress, options } = state;
  for (
    let handle = takeCompleted(progress!, options, ctx);
    handle !== undefined;
    handle = takeCompleted(progress!, options, ctx)
  )
    onWorkDone(state, handle, ctx);
}

/**
 * Returns each request with the calls that it has yet to make, and each call in flight. Finished calls are not retried,
 * so they are omitted.
 */
function pendingCalls({ jobs, downstream, options: { calls } }: ServiceState): PendingUpdate[] {
  const calledFrom = calls.map((_, step) =>
    calls
      .slice(step)
      .flat()
      .flatMap(({ to, only }) => (only === "reads" ? [] : to)),
  );
  const requests = jobs.at
    .filter((job): job is Job => job !== undefined && (!job.hasLeft || job.unanswered > 0))
    .map(({ request: { session, id, f, key, value, operationId }, step, hasLeft }) => {
      const to = hasLeft ? [] : (calledFrom[step + 1] ?? []);
      return { session, id, f, key, value, operationId, to };
    });
  return [...requests, ...callsInProgress(downstream)];
}
