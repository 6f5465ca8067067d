import {
  callsInProgress,
  cooldownsOf,
  countdownsOf,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  onDownstreamDisconnect,
  onDownstreamResponse,
  onDownstreamTimer,
  outstandingOf,
  reactionsOf,
  RPC_TIMERS,
  saturationOf,
  spentReserveOf,
  untriggeredLayers,
} from "../../rpc/index.ts";
import {
  CLIENT_MESSAGES,
  createProgramEntry,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Context,
  type Ineffective,
  type Invariant,
  type NodeDescription,
  type PendingUpdate,
  type Program,
} from "../../runtime/index.ts";
import {
  enableProcessorSharing,
  onPause,
  remainingWaitUs,
  resampleServiceTimes,
  startProcess,
  type Job,
} from "./work.ts";
import { measureService, serviceMeasures } from "./measures.ts";
import { serviceMetrics } from "./metrics.ts";
import {
  ineffectiveServiceOptions,
  serviceCalls,
  serviceHonors,
  serviceOptions,
  serviceProblems,
  type ServiceOptions,
} from "./options.ts";
import { needsProcessorSharing, takeCompleted } from "./processor-sharing.ts";
import { fillFreeSlots, onCallEnded, onCancel, onQueueTimeout, onRequest, onWorkDone } from "./requests.ts";
import { createService, type ServiceState } from "./state.ts";
import { meanValue, quantileValue } from "../../base/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import { reorderQueue, waitingHandles } from "./waiting-queue.ts";

/** The options that a `reconfigure` fault can change while the service runs. */
const RECONFIGURABLE_OPTIONS: readonly (keyof ServiceOptions)[] = [
  "concurrency",
  "serviceTime",
  "queueDiscipline",
  "maxInFlight",
  "queueSize",
  "queueTimeout",
  "rateLimit",
];

/** Applies new options. They also affect queued requests, but requests in service keep their service times. */
function reconfigureService(state: ServiceState, to: Partial<ServiceOptions>, ctx: Context): void {
  const { capacity, inUse, jobs, options: before } = state;
  const nowUs = ctx.monotonicTime();
  const options = { ...before, ...to };
  state.options = options;
  changeOccupancy(capacity, Math.max(options.concurrency, inUse.count) - capacity.count, nowUs);
  if (needsProcessorSharing(options)) enableProcessorSharing(state, ctx);
  if (options.queueDiscipline !== before.queueDiscipline)
    state.queue = reorderQueue(state.queue, options.queueDiscipline, jobs);
  if (to.maxInFlight !== undefined) state.adaptiveLimit = undefined;
  if (to.rateLimit !== undefined) state.limiter.clear();
  if (to.queueTimeout !== undefined) {
    for (const handle of waitingHandles(state.queue, jobs)) {
      const job = jobs.items[handle]!;
      job.queueTimeoutUs = ctx.sampleUs(to.queueTimeout);
      ctx.setTimer("wait-timeout", remainingWaitUs(job, nowUs), handle);
    }
  }
  fillFreeSlots(state, ctx);
}

/**
 * Checks Little's law, L = λW, exactly and at all times. These two totals must be equal:
 *
 * - The integral over time of the number of requests in the system.
 * - The sum of the times that the individual requests have spent there, including the requests still present.
 *
 * The service tracks the two independently, so the check fails if a request is leaked, counted twice or given the wrong
 * arrival time.
 */
const littlesLaw: Invariant<ServiceState> = {
  name: "littles-law",
  description:
    "The mean number of requests in the system equals the arrival rate times the mean time in the system.",
  source: "Little 1961, A proof for the queuing formula L = λW",
  isSelfCheck: true,
  ghost: () => null,
  check(_ghost, { occupancy, sojourn, pausedUs, arrived, arrivalTimeSumUs }) {
    const { areaUs, count, sinceUs } = occupancy;
    // `errorUs` must be 0. It is the total time that requests have spent in this service, minus the integral over time
    // of the number of requests in flight.
    //
    // The calculation uses 32-bit arithmetic to match `arrivalTimeSumUs`. That sum is stored modulo 2^32, because its
    // full value could exceed the safe integer range.
    const errorUs =
      (((sojourn.sum - pausedUs - areaUs) | 0) + Math.imul(count, sinceUs) - arrivalTimeSumUs) | 0;
    // Allow for floating-point error once the totals exceed 2^53 µs, where additions are no longer exact.
    const roundingUs = Number.isSafeInteger(areaUs + pausedUs)
      ? 0
      : 2 * arrived * (areaUs + pausedUs) * Number.EPSILON;
    if (Math.abs(errorUs) <= roundingUs && count >= 0) return undefined;
    return `requests spent ${(areaUs + errorUs) / 1e6} s in the system, but the in-flight count integrates to ${areaUs / 1e6} s`;
  },
};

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
  timers: ["work", "progress", "pause", "wait-timeout", ...RPC_TIMERS],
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
    else if (name === "wait-timeout") onQueueTimeout(state, key, ctx);
    else if (name === "progress") onProgress(state, ctx);
    else if (name === "pause") onPause(state, ctx);
    else {
      const result = onDownstreamTimer(state.downstream, name, key, ctx);
      if (result !== undefined) onCallEnded(state, result, ctx);
    }
  },
  network: {
    onDisconnect(state, peer, _reason, ctx) {
      for (const result of onDownstreamDisconnect(state.downstream, peer, ctx))
        onCallEnded(state, result, ctx);
    },
  },
  timing: {
    workTimers: ["work", "progress", "pause"],
    ignoresWallClock: true,
    onReseed: resampleServiceTimes,
  },
  config: {
    reconfigurable: RECONFIGURABLE_OPTIONS,
    onReconfigure: reconfigureService,
    untriggeredOptions,
    timerlessOptions: ["queueDiscipline", "loadShedding.target", "loadShedding.adaptiveLifo"],
    ineffectiveOptions: ineffectiveServiceOptions,
  },
  server: {
    answersHeartbeats: true,
    requestPath: ({ serviceTime, calls }) => ({ serviceTime, steps: calls }),
    cancels: true,
    hasOtherBottleneck: ({ concurrency, cores, contention, maxInFlight, rateLimit }) =>
      (cores ?? contention ?? rateLimit) !== undefined ||
      (typeof maxInFlight === "number" && maxInFlight < concurrency),
    honors: serviceHonors,
  },
  forwarding: { pendingWrites: pendingCalls, forwards: ["tenant", "priority", "deadline"] },
  metrics: { measures: serviceMeasures, measure: measureService },
  recovery: {
    feedback: ({ contention }) => (contention === undefined ? [] : ["contention in"]),
    cooldowns: ({ downstream, limiter, options, startedUs, coldStartUs }, nowUs, workUs) => [
      ...(workUs < startedUs ? [{ name: "cold start", durationUs: coldStartUs }] : []),
      ...downstream.flatMap(({ caller }) => cooldownsOf(caller, nowUs)),
      ...limitCooldowns(limiter.values(), options.rateLimit, nowUs),
      ...(options.warmUp !== undefined && workUs < startedUs + options.warmUp.duration
        ? [{ name: "warm-up", durationUs: options.warmUp.duration }]
        : []),
    ],
    // Returns true if the service might still recover from an overload even though its backlog is growing. The recovery
    // analysis uses this to avoid declaring a permanent failure. There are two reasons:
    //
    // - A mechanism such as an adaptive limit, a rate limit or a circuit breaker can end the overload.
    // - With `cores` or `contention`, the running requests slow each other down. Few may have finished so far, while
    //   many are about to finish.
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
    saturation: ({ downstreamIndexByCall, downstream }) =>
      downstreamIndexByCall.map((index) => saturationOf(downstream[index]!.caller)),
  },
  safety: { invariants: [littlesLaw] },
  display: {
    kind: "service",
    notes: ["skipped-call"],
    describe: describeService,
    assumptions: [
      "A service's requests are lost when it crashes.",
      "Accepting a request and sending its response take no time.",
      "A service keeps processing a request that its caller has abandoned. It executes a duplicate request again, unless a stream sent it.",
    ],
  },
};

export const entry = createProgramEntry({
  program: service,
  options: serviceOptions,
  problems: serviceProblems,
  calls: serviceCalls,
  metrics: serviceMetrics,
  isFlat: true,
});

function untriggeredOptions(state: ServiceState, neverFired: (timer: string) => string | false): Ineffective {
  const { options, adaptiveLimit, checks, hadWork, downstream, downstreamIndexByCall } = state;
  const [refused, throttled] = [state.refused + checks.refused, state.throttled + checks.throttled];
  const [shed, expired] = [state.shed + checks.shed, state.expired + checks.expired];
  const calls = options.calls.flat();
  const paths = calls.map(({ policy, at }) =>
    policy === undefined ? "policy" : ["calls", ...at.slice(0, -1), "policy"].join("."),
  );
  const policies = Array.from(new Set(paths)).flatMap((path) => {
    const layers = downstreamIndexByCall.flatMap(
      (caller, index) => (paths[index] === path && downstream[caller]!.caller.layers) || [],
    );
    return layers.length === 0 ? [] : Object.entries(untriggeredLayers(path, layers));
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
    loadShedding: shed === 0 && !state.hadLifoOvertake && "no request shed",
    "loadShedding.target":
      options.loadShedding?.algorithm === "timeout" &&
      !state.hadShortWait &&
      "no request joined a standing queue",
    "loadShedding.adaptiveLifo":
      !state.hadLifoOvertake && "no request overtook another while waiting for a slot",
    queueTimeout: shed + expired === 0 && "no queue timeout",
    queueDiscipline: !state.hadBacklog && "never more than one queued request",
    cores: (!state.hadSharedCore && "never more requests in service than cores") || noWork,
    contention: noWork,
    warmUp: !state.hadWarmUpWork && "no request had any service time during a warm-up",
    ...Object.fromEntries(policies),
    // Not a scenario option: this entry reports whether the service ever used all of its `concurrency` slots. The value
    // is false if it did, and an explanation if it did not. The report of unused settings needs this to tell the user
    // when a caller's bulkhead or similar limit kept the service from reaching its `concurrency`.
    lastSlot: !state.hadAllSlotsInUse && state.waited + checks.waited === 0 && "never all in use",
    // Not a scenario option: this entry reports whether deadlines received from callers had any effect. The value is
    // "never expired" if none expired here or in a downstream call, and false otherwise. The report of unused settings
    // needs this to decide whether the callers' `propagateDeadline` option was used.
    inheritedDeadline:
      expired === 0 &&
      downstream.every(({ caller }) => caller.layers?.triggered.propagateDeadline !== true) &&
      "never expired",
  };
}

/** Handles all requests whose service time ends now. */
function onProgress(state: ServiceState, ctx: Context): void {
  const { processorSharing, options } = state;
  for (
    let handle = takeCompleted(processorSharing!, options, ctx);
    handle !== undefined;
    handle = takeCompleted(processorSharing!, options, ctx)
  )
    onWorkDone(state, handle, ctx);
}

/**
 * Returns the service's unfinished work: each request with the calls that it has yet to make, and each call in flight.
 * Finished calls are omitted, because they are not retried.
 */
function pendingCalls({ jobs, downstream, options: { calls } }: ServiceState): PendingUpdate[] {
  const calledFrom = calls.map((_, step) =>
    calls
      .slice(step)
      .flat()
      .flatMap(({ to, only }) => (only === "reads" ? [] : to)),
  );
  const requests = jobs.items
    .filter((job): job is Job => job !== undefined && (!job.hasLeft || job.callsInFlight > 0))
    .map(({ request: { session, id, f, key, value, operationId }, step, hasLeft }) => {
      const to = hasLeft ? [] : (calledFrom[step + 1] ?? []);
      return { session, id, f, key, value, operationId, to };
    });
  return [...requests, ...callsInProgress(downstream)];
}

function describeService(state: ServiceState): NodeDescription {
  const { options, queue, sojourn, arrived, repeated, refused, throttled, shed, expired, failed } = state;
  const busy = state.inUse.count;
  const waiting = queue.length - queue.checks;
  return {
    brief: waiting > 0 ? `${busy} active, ${waiting} queued` : `${busy} of ${options.concurrency} active`,
    rows: [
      ["active", `${busy} of ${options.concurrency}`],
      ["queued", String(waiting)],
      ["in flight", formatInFlight(state)],
      ...(state.checks.inSystem > 0
        ? [["health checks in flight", String(state.checks.inSystem)] as const]
        : []),
      ["arrived", repeated > 0 ? `${arrived}, ${repeated} of them retries` : String(arrived)],
      ["rejected", String(refused)],
      ...(throttled > 0 ? [["rate-limited", String(throttled)] as const] : []),
      ...(shed > 0 ? [["shed", String(shed)] as const] : []),
      ...(expired > 0 ? [["expired or canceled", String(expired)] as const] : []),
      ...(failed > 0 ? [["failed downstream", String(failed)] as const] : []),
      ["mean time in system", formatMs(meanValue(sojourn))],
      ["p99 time in system", formatMs(quantileValue(sojourn, 0.99))],
      ...state.downstream.map(({ to, caller }) => [`calls to ${to}`, String(caller.calls.size)] as const),
    ],
  };
}

function formatMs(us: number): string {
  return Number.isNaN(us) ? "–" : `${(us / 1000).toFixed(1)} ms`;
}

function formatInFlight({ occupancy, adaptiveLimit }: ServiceState): string {
  return adaptiveLimit === undefined
    ? String(occupancy.count)
    : `${occupancy.count} of ${Math.floor(adaptiveLimit.size)}`;
}
