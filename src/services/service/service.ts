import { planOf } from "./steps/compile.ts";
import { usesDisk } from "./steps/step.ts";
import { leaseCooldowns } from "./steps/lease.ts";
import {
  contendedResource,
  describeNestedWaits,
  describeResources,
  localResources,
} from "./steps/resource-use.ts";
import { onConnected } from "./steps/resources.ts";
import { onStepTimer, wake, type Execution } from "./steps/task.ts";
import { settle } from "./steps/run.ts";
import { allSteps } from "./steps/validate.ts";
import {
  linkService,
  isTransparent,
  pendingCalls,
  requestPathOf,
  serviceCalls,
  serviceEndpoints,
} from "./calls.ts";
import {
  beginHandshake,
  endHandshake,
  enableProcessorSharing,
  onPause,
  resampleServiceTimes,
  startProcess,
} from "./work.ts";
import {
  LEASE_NOTES,
  LEASE_TIMERS,
  onLeaseTimer,
  servingLeaseCooldowns,
  untriggeredLease,
} from "../serving-lease.ts";
import { leakCountdowns, oomReason } from "./memory.ts";
import { onPeriodicTimer } from "./periodic.ts";
import {
  cancelRunning,
  executionOf,
  fillFreeSlots,
  onCancel,
  onIdleTimeout,
  onQueueTimeout,
  onRequest,
  onWorkDone,
  resumeSagas,
} from "./requests.ts";
import { remainingWaitUs } from "./job.ts";
import {
  cooldownsOf,
  describeOpenBreakers,
  countdownsOf,
  isAdaptiveCaller,
  limitCooldowns,
  limitReactions,
  describeResolver,
  onAnswer,
  onCallTimer,
  onLookupTimer,
  resolverCooldowns,
  RESOLVER_TIMERS,
  resolversOf,
  untriggeredDiscovery,
  onDisconnect,
  onResponse,
  outstandingOf,
  reactionsOf,
  RPC_TIMERS,
  saturationOf,
  spentReserveOf,
  untriggeredDeadline,
  untriggeredLayers,
  type Answer,
  changePolicy,
} from "../../rpc/index.ts";
import {
  NO_SPAN,
  CLIENT_MESSAGES,
  createProgramEntry,
  type Cancel,
  type ClientReply,
  type ClientRequest,
  type Context,
  type Ineffective,
  type Invariant,
  type NodeDescription,
  type NodeNames,
  type Program,
} from "../../runtime/index.ts";
import { isServiceSteady, measureService, serviceMeasures } from "./measures.ts";
import { serviceDemand } from "./demand.ts";
import { serviceScaling } from "./scaling.ts";
import { serviceQueueModel } from "./queue-model.ts";
import { serviceMetrics } from "./metrics.ts";
import {
  ineffectiveServiceOptions,
  serviceHonors,
  serviceSizes,
  serviceOptions,
  serviceProblems,
  serviceWarnings,
  takesOneSlot,
  type ServiceOptions,
} from "./options.ts";
import { needsProcessorSharing, takeCompleted } from "./processor-sharing.ts";
import { createService, type ServiceState } from "./state.ts";
import { meanValue, PersistentMap, quantileValue } from "../../base/index.ts";
import { changeOccupancy } from "../occupancy.ts";
import { endpointChangeProblems } from "./steps/change.ts";
import { reorderQueue, waitingHandles } from "./waiting-queue.ts";

/** The options that a `reconfigure` fault can change while the service runs. */
const RECONFIGURABLE_OPTIONS: readonly (keyof ServiceOptions)[] = [
  "concurrency",
  "serviceTime",
  "errorRate",
  "queueDiscipline",
  "maxInFlight",
  "queueSize",
  "queueTimeout",
  "rateLimit",
  "flags",
  "policy",
];

/** Records the new number of slots in the trace of each queued request. Deadlock detection uses these spans. */
function traceResize({ queue, jobs, options }: ServiceState, ctx: Context): void {
  if (!ctx.recordsSpans || !options.blocking) return;
  const attributes = { size: options.concurrency };
  for (const handle of waitingHandles(queue, jobs)) {
    const { queueSpan: parent } = jobs.items[handle]!;
    if (parent !== NO_SPAN)
      ctx.endSpan(ctx.startSpan({ kind: "internal", name: "resize", parent, attributes }));
  }
}

/** Applies new options. They also affect queued requests, but requests in service keep their service times. */
function reconfigureService(state: ServiceState, to: Partial<ServiceOptions>, ctx: Context): void {
  const { capacity, inUse, jobs, options: before } = state;
  const nowUs = ctx.monotonicTime();
  const options = { ...before, ...to };
  state.options = options;
  changeOccupancy(capacity, Math.max(options.concurrency, inUse.count) - capacity.count, nowUs);
  if (needsProcessorSharing(options, state.plan)) enableProcessorSharing(state, ctx);
  if (options.queueDiscipline !== before.queueDiscipline)
    state.queue = reorderQueue(state.queue, options.queueDiscipline, jobs, ctx);
  if (to.maxInFlight !== undefined) state.adaptiveLimit = undefined;
  if (to.rateLimit !== undefined) state.limiter.clear();
  if (to.queueTimeout !== undefined) {
    for (const handle of waitingHandles(state.queue, jobs)) {
      const job = jobs.items[handle]!;
      job.queueTimeoutUs = ctx.sampleUs(to.queueTimeout);
      ctx.setTimer("wait-timeout", remainingWaitUs(job, nowUs), handle);
    }
  }
  if (options.concurrency !== before.concurrency) traceResize(state, ctx);
  const execution = executionOf(state, ctx);
  if (to.policy !== undefined)
    for (const [index, { policyAt }] of state.plan.edges.entries())
      if (policyAt.join() === "policy") changePolicy(execution, index, to.policy);
  fillFreeSlots(execution);
  settle(execution);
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
 * A service. A request takes a slot or queues for one, and then runs the steps of its endpoint. Steps spend service
 * time and call other systems. The response has the value of the last call that reached a stateful system.
 *
 * Unless a request is canceled, the service keeps working on it after its caller times out, and each retry adds more
 * work. This wasted work is what lets a retry storm outlast its trigger.
 */
export const service: Program<ServiceState, ClientRequest | ClientReply | Cancel | Answer, ServiceOptions> = {
  name: "service",
  messages: { ...CLIENT_MESSAGES, Cancel: { family: "client" }, Lookup: { family: "other" } },
  timers: [
    "work",
    "progress",
    "pause",
    "wait-timeout",
    "step",
    "connect",
    ...RPC_TIMERS,
    ...RESOLVER_TIMERS,
    "idle",
    ...LEASE_TIMERS,
    "periodic",
  ],
  init(options, ctx) {
    recordResources(options, ctx);
    return createService(options, ctx);
  },
  onRestart(durable, ctx, options) {
    recordResources(options, ctx);
    const state = createService(options, ctx, durable);
    startProcess(state, ctx.workTime(), ctx);
    const execution = executionOf(state, ctx);
    resumeSagas(execution);
    settle(execution);
    return state;
  },
  onMessage(state, from, message, ctx) {
    const execution = executionOf(state, ctx);
    if (message.kind === "Request") onRequest(execution, from, message);
    else if (message.kind === "Response") onResponse(execution, from, message);
    else if (message.kind === "Answer") onAnswer(execution, message);
    else onCancel(execution, message);
    settle(execution);
    const reason = oomReason(state, ctx);
    if (reason === undefined) return;
    state.isOutOfMemory = true;
    ctx.control.exit(reason);
  },
  onTimer(state, name, ctx, key) {
    const execution = executionOf(state, ctx);
    if (name === "work") onWorkDone(execution, key);
    else if (name === "wait-timeout") onQueueTimeout(state, key, ctx);
    else if (name === "progress") onProgress(execution);
    else if (name === "pause") onPause(state, ctx);
    else if (name === "step") onStepTimer(execution, state.tasks.items[key]!);
    else if (name === "connect") onConnected(execution, key);
    else if (RESOLVER_TIMERS.includes(name)) onLookupTimer(execution, name, key);
    else if (name === "idle") onIdleTimeout(state);
    else if (LEASE_TIMERS.includes(name)) onLeaseTimer(execution, name, state.plan.renewalEdge!);
    else if (name === "periodic") onPeriodicTimer(execution, key);
    else onCallTimer(execution, name, key);
    settle(execution);
    if (state.crashedBy !== undefined) ctx.control.exit("a request crashed its process", state.crashedBy);
  },
  disk: {
    onDisk(state, token, ctx) {
      wake(state, state.tasks.items[token]!);
      settle(executionOf(state, ctx));
    },
    usesDisk: (options) => usesDisk(planOf(options)),
  },
  network: {
    onDisconnect(state, peer, reason, ctx) {
      const execution = executionOf(state, ctx);
      onDisconnect(execution, peer, reason);
      settle(execution);
    },
    onHandshake: beginHandshake,
  },
  admin: {
    commands: ["purge", "cancel"],
    onCommand(state, command, _target, ctx) {
      if (command === "cancel") {
        const execution = executionOf(state, ctx);
        if (!cancelRunning(execution)) return "no request was running";
        settle(execution);
        return undefined;
      }
      if (state.cachedResults.size === 0) return "the service has no cached results";
      state.cachedResults = new PersistentMap();
      state.cacheFill = undefined;
      return undefined;
    },
  },
  timing: {
    workTimers: ["work", "progress", "pause"],
    ignoresWallClock: true,
    onReseed: (state, ctx) => resampleServiceTimes(executionOf(state, ctx)),
  },
  config: {
    reconfigurable: RECONFIGURABLE_OPTIONS,
    defaults: { errorRate: 0 },
    onReconfigure: reconfigureService,
    sharedOptions: ["endpoints", "discovery", "periodic"],
    partialOptions: { endpoints: endpointChangeProblems },
    fixedReasons: {
      periodic: "give the call a `flag`, and reconfigure `flags` instead",
      discovery: "the systems that a node calls are fixed; reconfigure the `records` of the registry instead",
    },
    untriggeredOptions,
    timerlessOptions: ["queueDiscipline", "loadShedding.target", "loadShedding.adaptiveLifo"],
    ineffectiveOptions: ineffectiveServiceOptions,
  },
  server: {
    answersHeartbeats: true,
    endpoints: serviceEndpoints,
    sizes: serviceSizes,
    resources: (options) => localResources(options).map(([, name]) => name),
    requestPath: requestPathOf,
    cancels: true,
    hasOtherBottleneck: ({ concurrency, cores, contention, maxInFlight, rateLimit, pools, locks }) =>
      (cores ?? contention ?? rateLimit) !== undefined ||
      Object.keys({ ...pools, ...locks }).length > 0 ||
      (typeof maxInFlight === "number" && maxInFlight < concurrency),
    honors: serviceHonors,
  },
  forwarding: {
    pendingWrites: pendingCalls,
    forwards: ["tenant", "priority", "deadline", "cancellation", "session"],
    ignoresCancellation: ({ cancellable }) => !cancellable,
    relaysOperations: ({ endpoints }) => endpoints === undefined,
    isTransparent,
    localCaches: (options) =>
      allSteps(options).flatMap(({ step: { cache }, at }) =>
        cache === undefined ? [] : { path: [...at, "cache"], ttlUs: cache.ttl, isKeyed: cache.per === "key" },
      ),
  },
  metrics: { measures: serviceMeasures, measure: measureService, isSteady: isServiceSteady },
  recovery: {
    feedback: ({ contention, memory, endpoints }) => [
      ...(contention === undefined ? [] : ["contention in"]),
      ...((memory?.perRequest ?? 0) > 0 ? ["OOM kills in"] : []),
      ...(allSteps({ endpoints }).some(({ step }) => step.itemsOf !== undefined)
        ? ["size-dependent work in"]
        : []),
    ],
    cooldowns(state, nowUs, workUs) {
      const { rpc, limiter, options, startedUs, coldStartUs } = state;
      return [
        ...(workUs < startedUs ? [{ name: "cold start", durationUs: coldStartUs }] : []),
        ...rpc.edges.flatMap((edge) => cooldownsOf(edge, nowUs)),
        ...resolversOf(rpc).flatMap((resolver) => resolverCooldowns(resolver, nowUs)),
        ...limitCooldowns(limiter.values(), options.rateLimit, nowUs),
        ...leaseCooldowns(state, nowUs),
        ...servingLeaseCooldowns(state),
        ...(options.warmUp !== undefined && workUs < startedUs + options.warmUp.duration
          ? [{ name: "warm-up", durationUs: options.warmUp.duration }]
          : []),
      ];
    },
    // Returns true if the service might still recover from an overload even though its backlog is growing. The recovery
    // analysis uses this to avoid declaring a permanent failure. There are two reasons:
    //
    // - A mechanism such as an adaptive limit, a rate limit or a circuit breaker can end the overload.
    // - With `cores` or `contention`, the running requests slow each other down. Few may have finished so far, while
    //   many are about to finish.
    isAdaptive: ({ options, adaptiveLimit, rpc }) =>
      (adaptiveLimit ?? options.rateLimit ?? options.cores ?? options.contention) !== undefined ||
      rpc.edges.some((edge) => isAdaptiveCaller(edge)),
    queueModel: serviceQueueModel,
    reactions: ({ coldStarts, rpc, limiter, options }) => [
      { name: "a cold start", count: coldStarts },
      ...rpc.edges.flatMap((edge) => reactionsOf(edge)),
      ...limitReactions(limiter.values(), options.rateLimit),
    ],
    countdowns: (state) => [
      ...state.rpc.edges.flatMap((edge) => countdownsOf(edge)),
      ...leakCountdowns(state),
    ],
    spentReserve: ({ rpc }) => rpc.edges.map((edge) => spentReserveOf(edge)).find(Boolean),
    contendedResource,
    outstanding: ({ rpc }) => outstandingOf(rpc),
    saturation: ({ plan, rpc }) => plan.sites.map(({ edge }) => saturationOf(rpc.edges[edge]!)),
  },
  safety: { invariants: [littlesLaw] },
  display: {
    kind: "service",
    notes: ["skipped-call", ...LEASE_NOTES, "lock-takeover"],
    keyEvents: LEASE_NOTES,
    describe: describeService,
    assumptions: [
      "A service's requests, locks and cached results are lost when it crashes. Its idempotency keys and durable sagas are stored on disk and survive a crash.",
      "Without `cores`, the parallel branches of one request do not slow each other down.",
      "Accepting a request and sending its response take no time.",
      "A service keeps processing a request that its caller has abandoned. It executes a duplicate request again, unless a stream sent it or the step is `idempotent`.",
    ],
  },
};

export const entry = createProgramEntry({
  program: service,
  options: serviceOptions,
  problems: serviceProblems,
  warnings: serviceWarnings,
  calls: serviceCalls,
  discovery: ({ discovery }) => discovery,
  sizedSystems: (options) =>
    allSteps(options).flatMap(({ step: { itemsOf }, at }) =>
      itemsOf === undefined ? [] : { at: [...at, "itemsOf"], system: itemsOf },
    ),
  demand: serviceDemand,
  link: linkService,
  metrics: serviceMetrics,
  isFlat: true,
  isManageable: true,
  exitOptions: (options) => [
    ...(options.memory === undefined ? [] : [["memory"]]),
    ...allSteps(options).flatMap(({ step, at }) => ((step.crashRate ?? 0) > 0 ? [[...at, "crashRate"]] : [])),
  ],
  scaling: serviceScaling,
});

function recordResources(options: ServiceOptions, ctx: Context): void {
  if (!ctx.recordsCalls) return;
  for (const [kind, name, size] of localResources(options)) ctx.recordResource(`${kind} ${name}`, size, 0, 0);
}

function untriggeredOptions(state: ServiceState, neverFired: (timer: string) => string | false): Ineffective {
  const { options, adaptiveLimit, checks, hadWork, plan, rpc } = state;
  const [refused, throttled] = [state.refused + checks.refused, state.throttled + checks.throttled];
  const [shed, expired] = [state.shed + checks.shed, state.expired + checks.expired];
  const byPolicy = Map.groupBy(plan.edges.keys(), (edge) => plan.edges[edge]!.policyAt.join("."));
  const policies = Array.from(byPolicy, ([path, edges]) =>
    untriggeredLayers(
      path,
      edges.map((edge) => rpc.edges[edge]!.layers),
    ),
  );
  const isOneSlot = takesOneSlot(options);
  const noWork = !hadWork && "no request had any service time";
  return {
    concurrency: options.concurrency > 1 && isOneSlot && !state.hadOverlap && "never two concurrent requests",
    ...(options.discovery !== undefined && untriggeredDiscovery(resolversOf(rpc))),
    maxInFlight: refused === 0 && "no request rejected",
    ...untriggeredLease(state),
    ...Object.fromEntries(
      plan.periodic.map(({ name }, index) => [
        `periodic.${name}`,
        !state.periodicCalls.has(index) && "never called",
      ]),
    ),
    readerSchema: state.recordsRead === undefined && "no record read",
    memory: state.isOutOfMemory !== true && "never exceeded",
    queueSize: refused === 0 && "no request rejected",
    "maxInFlight.minLimit":
      adaptiveLimit !== undefined && !adaptiveLimit.triggered.least && "stopped no decrease",
    "maxInFlight.maxLimit":
      adaptiveLimit !== undefined && !adaptiveLimit.triggered.most && "stopped no increase",
    "maxInFlight.latencyThreshold":
      adaptiveLimit !== undefined && !adaptiveLimit.triggered.timeout && "no request exceeded it",
    blocking: !options.blocking && isOneSlot && !state.hadExcess && "never more requests than slots",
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
    queueDiscipline: !state.hadBacklog && "never more than one request waited for a slot",
    cores: (!state.hadSharedCore && "never more requests in service than cores") || noWork,
    contention: noWork,
    warmUp: !state.hadWarmUpWork && "no request had any service time during a warm-up",
    ...policies.reduce((all, one) => Object.assign(all, one), {}),
    ...untriggeredResources(state),
    // Not a scenario option: this entry reports whether the service ever used all of its `concurrency` slots. The value
    // is false if it did, and an explanation if it did not. The report of unused settings needs this to tell the user
    // when a caller's bulkhead or similar limit kept the service from reaching its `concurrency`.
    lastSlot: !state.hadAllSlotsInUse && state.waited + checks.waited === 0 && "never all in use",
    // Not a scenario option: this entry reports whether deadlines received from callers had any effect. The value is
    // "never expired" if none expired here or in a downstream call, and false otherwise. The report of unused settings
    // needs this to decide whether the callers' `propagateDeadline` option was used.
    inheritedDeadline: expired === 0 && !state.hadExpiredStep && untriggeredDeadline(rpc.edges),
  };
}

function untriggeredResources({ options, contended, acquireTimeouts }: ServiceState): Ineffective {
  const entries = (["pools", "locks"] as const).flatMap((kind) =>
    Object.entries<{ readonly store?: string | undefined; readonly size?: number }>(options[kind]).flatMap(
      ([name, { store }]) => {
        const path = `${kind}.${name}`;
        // A lease always causes calls to its store, so without contention only `retryInterval` is reported as unused.
        const waitPath = store === undefined ? path : `${path}.retryInterval`;
        return [
          [waitPath, !contended.has(path) && "no step had to wait"] as const,
          [`${path}.acquireTimeout`, !acquireTimeouts.has(path) && "never expired"] as const,
        ];
      },
    ),
  );
  const ofSteps = allSteps(options)
    .filter(({ step }) => step.acquireTimeout !== undefined)
    .map(({ at }) => at.join("."))
    .map((path) => [`${path}.acquireTimeout`, !acquireTimeouts.has(path) && "never expired"] as const);
  return Object.fromEntries([...entries, ...ofSteps]);
}

/** Handles all requests whose service time ends now. */
function onProgress(execution: Execution): void {
  const { state, ctx } = execution;
  const { processorSharing, options } = state;
  for (
    let handle = takeCompleted(processorSharing!, options, ctx);
    handle !== undefined;
    handle = takeCompleted(processorSharing!, options, ctx)
  ) {
    if (handle < 0) endHandshake(state, handle, ctx);
    else onWorkDone(execution, handle);
  }
}

function describeService(state: ServiceState, names: NodeNames, nowUs: number): NodeDescription {
  const { options, queue, sojourn, arrived, repeated, refused, throttled, shed, expired, failed } = state;
  const busy = state.inUse.count;
  const waiting = queue.length - queue.checks;
  const resources = describeResources(state);
  const obstacles = [
    ...(state.lease?.isHeld === false ? ["no lease"] : []),
    ...describeNestedWaits(state),
    ...describeOpenBreakers(state.rpc.edges, nowUs),
  ];
  return {
    ...(resources.length > 0 && { resources }),
    ...(obstacles.length > 0 && { obstacles }),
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
      ...(failed > 0 ? [["failed", String(failed)] as const] : []),
      ...resolversOf(state.rpc).map((resolver) => describeResolver(resolver, names, nowUs)),
      ["mean time in system", formatMs(meanValue(sojourn))],
      ["p99 time in system", formatMs(quantileValue(sojourn, 0.99))],
      ...(state.degraded > 0 ? [["degraded", String(state.degraded)] as const] : []),
      ...resources.map(({ name, held, size, waiting: waiters }) => {
        const use = size === undefined ? `${held} held` : `${held} of ${size} in use`;
        return [name, `${use}, ${waiters} waiting`] as const;
      }),
      ...state.rpc.edges.map(
        ({ options: { to }, inFlight }) => [`calls to ${to}`, String(inFlight)] as const,
      ),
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
