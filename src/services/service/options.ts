import { hasBranches, usesDisk, type Step } from "./steps/step.ts";
import { allSteps, ineffectiveStepKeys, stepProblems } from "./steps/validate.ts";
import { listSteps, planOf } from "./steps/compile.ts";
import { endpoints, locks, pools, type LockConfig, type PoolConfig, type Steps } from "./steps/schema.ts";
import type { Weights } from "../tenants.ts";
import * as z from "zod";
import { pluralize } from "../../base/index.ts";
import {
  distribution,
  identifier,
  messageSize,
  NEVER_APPLIES,
  positiveDistribution,
  positiveDuration,
  probability as probabilitySchema,
  wholeNumber,
  type ContextField,
  type Distribution,
  type ExchangeSizes,
  type Ineffective,
  type Linked,
  type OptionProblem,
  type OptionWarning,
  type Usage,
} from "../../runtime/index.ts";
import {
  callPolicy,
  discoverySchema,
  rateLimitSchema,
  type CallPolicy,
  type DiscoveryConfig,
  type RateLimit,
} from "../../rpc/index.ts";
import { adaptiveLimitSchema, type AdaptiveLimitPolicy } from "./adaptive-limit.ts";
import { callList, type CallStep } from "./call-list.ts";
import { servingLeaseSchema, type ServingLeaseConfig } from "../serving-lease.ts";
import { memorySchema, type Memory } from "./memory.ts";
import { periodicSchema, type PeriodicCall } from "./periodic.ts";
import { schemaNameProblems } from "./records.ts";
import { shedding, type Shedding } from "./shedding.ts";

/** Queue disciplines. `fair` is round robin across tenants, and `priority` serves 0 first and 9 last. */
export const QUEUE_DISCIPLINES = ["fifo", "lifo", "priority", "fair"] as const;
export type QueueDiscipline = (typeof QUEUE_DISCIPLINES)[number];

/**
 * The options of a service. It serves up to `concurrency` requests concurrently (M/M/c, M/G/c) and queues or rejects
 * the rest (M/M/c/K). Each request may call other systems before it completes.
 */
export interface ServiceOptions {
  readonly concurrency: number;
  /** The service time of a request, excluding its downstream calls. */
  readonly serviceTime: Distribution;
  /** The probability that a request fails after its service time. */
  readonly errorRate?: number | undefined;
  /** In bytes. An endpoint can override both. */
  readonly requestSize?: number | undefined;
  readonly responseSize?: number | undefined;
  readonly endpoints?: Readonly<Record<string, Steps>> | undefined;
  /** The fraction of keys or tenants for which each feature flag is on. */
  readonly flags?: Readonly<Record<string, number>> | undefined;
  readonly flagStickiness?: "key" | "tenant" | undefined;
  /** Versions under the scenario's `schemas`, such as `order.v1`. */
  readonly readerSchema?: string | undefined;
  readonly writerSchema?: string | undefined;
  readonly pools: Readonly<Record<string, PoolConfig>>;
  readonly locks: Readonly<Record<string, LockConfig>>;
  readonly lease?: ServingLeaseConfig | undefined;
  readonly periodic?: Readonly<Record<string, PeriodicCall>> | undefined;
  readonly idempotencyTtl: number;
  readonly forwardSession: boolean;
  /** The resolved targets of the service's calls. Set after all systems in the scenario have been parsed. */
  readonly linked?: Linked | undefined;
  readonly queueDiscipline: QueueDiscipline;
  /** Tenant weights for fair queueing and CPU sharing. Default: 1. */
  readonly tenantWeights: Weights;
  /** The limit on running plus queued requests, above which requests are rejected. Default: unlimited. */
  readonly maxInFlight?: number | AdaptiveLimitPolicy | undefined;
  /**
   * The limit on queued requests, above which requests are rejected. Unlike `maxInFlight`, it does not count running
   * requests. Default: unlimited.
   */
  readonly queueSize?: number | undefined;
  readonly loadShedding?: Shedding | undefined;
  readonly rateLimit?: RateLimit | undefined;
  /** The maximum wait in the queue before a request is rejected, sampled for each request that waits. */
  readonly queueTimeout?: Distribution | undefined;
  readonly calls: readonly CallStep[];
  /** The policy for calls that do not have their own. */
  readonly policy?: CallPolicy | undefined;
  readonly policies: Readonly<Record<string, CallPolicy>>;
  readonly discovery?: DiscoveryConfig | undefined;
  /** Whether a request holds its slot while it waits for downstream calls, as a thread does. */
  readonly blocking: boolean;
  /** Whether the service drops requests that their caller cancels. */
  readonly cancellable: boolean;
  /** The number of CPU cores that running requests share. Default: unlimited. */
  readonly cores?: number | undefined;
  readonly memory?: Memory | undefined;
  readonly contention?: { readonly halfSpeedAt: number; readonly exponent: number } | undefined;
  readonly pauses?: { readonly interval: Distribution; readonly duration: Distribution } | undefined;
  readonly coldStart?: Distribution | undefined;
  readonly idleTimeout?: number | undefined;
  readonly warmUp?: { readonly duration: number; readonly initialSpeed: number } | undefined;
}

const schemaVersion = z.string().meta({ title: "a schema version" });

export const serviceOptions = z.strictObject({
  concurrency: wholeNumber(1, 100_000)
    .prefault(1)
    .describe(
      "Number of slots, each of which serves one request at a time (c in M/M/c). Other requests wait in the queue.",
    ),
  serviceTime: distribution
    .prefault("exponential(10ms)")
    .describe(
      "Service time of a request, before its downstream calls. With `endpoints`, this time is spent before the steps of every endpoint and defaults to 0.",
    ),
  errorRate: probabilitySchema
    .optional()
    .describe(
      "Probability that a request fails after its `serviceTime`. Does not apply to health checks. Default: 0.",
    ),
  requestSize: messageSize
    .optional()
    .describe(
      "Size of a request on the wire, for `bandwidth` and [cost](cost.md#message-sizes). An endpoint can override it. Default: 100B.",
    ),
  responseSize: messageSize
    .optional()
    .describe("Size of a successful response on the wire. An endpoint can override it. Default: 100B."),
  endpoints: endpoints
    .optional()
    .describe(
      "Endpoints by name, each a step or a list of steps. All endpoints share the service's slots. Cannot be combined with `calls`. See [Endpoints](endpoints.md).",
    ),
  flags: z
    .record(identifier, probabilitySchema)
    .optional()
    .describe(
      "Feature flags by name, each with the percentage of keys or tenants for which it is on. Steps test them with `flag` and `unlessFlag`. See [Feature flags](endpoints.md#feature-flags).",
    ),
  flagStickiness: z
    .enum(["key", "tenant"])
    .optional()
    .describe(
      "Whether a flag has the same value for all requests with one `key`, or from one `tenant`. A client without a `tenant` is its own tenant. Default: key.",
    ),
  readerSchema: schemaVersion
    .optional()
    .describe(
      "Version under `schemas`, such as `order.v1`, with which the service reads the records that it receives. See [Schemas](schemas.md). Default: it passes records on without reading them.",
    ),
  writerSchema: schemaVersion
    .optional()
    .describe(
      "Version under `schemas` with which the service encodes the values of its writes and messages.",
    ),
  pools: pools
    .default({})
    .describe(
      "Connection pools that steps can hold, by name. A number, such as `10`, is shorthand for `size`.",
    ),
  locks: locks.default({}).describe("Locks that steps can hold, by name."),
  idempotencyTtl: positiveDuration
    .prefault("24h")
    .describe("Time for which `idempotent` steps and sagas remember an idempotency key."),
  queueDiscipline: z
    .enum(QUEUE_DISCIPLINES)
    .default("fifo")
    .describe(
      "Order in which queued requests are served: `fifo` (oldest first), `lifo` (newest first), `priority` (0 first, 9 last) or `fair` (round robin across tenants).",
    ),
  tenantWeights: z
    .record(z.string(), z.number().positive().max(1_000))
    .default({})
    .describe(
      "Weights of tenants, by name. With `queueDiscipline: fair`, waiting tenants are served in this proportion. With `cores`, each running request gets CPU time in proportion to its tenant's weight. Default: 1.",
    ),
  maxInFlight: z
    .union([wholeNumber(1), adaptiveLimitSchema])
    .optional()
    .describe(
      "Maximum number of running plus queued requests (K in M/M/c/K). Further requests are rejected. `aimd` or `gradient` selects an adaptive limit driven by latency. Default: unlimited.",
    ),
  queueSize: wholeNumber(0)
    .optional()
    .describe(
      "Maximum number of requests that wait for a slot. Further requests are rejected. Unlike `maxInFlight`, it does not count running requests. Default: unlimited.",
    ),
  loadShedding: shedding
    .optional()
    .describe("Load shedding, which rejects queued requests to keep the queueing delay low for the rest."),
  rateLimit: rateLimitSchema
    .optional()
    .describe("Rate limit, such as `100/s`. Excess requests get a `throttled` response with Retry-After."),
  queueTimeout: distribution
    .optional()
    .describe(
      "Maximum total time that a request may wait before it is rejected. It includes waiting for a slot, for the CPU (`cpuPerEvent`) and for a `pause` fault to end.",
    ),
  calls: callList
    .prefault([])
    .describe(
      "Downstream systems that each request calls, in sequence: `store` or `[cache, store]`. A nested list is called in parallel: `[[users, stock], store]`. A conditional call, or one with its own policy, is written as `{ to: store, probability: 10%, policy: … }`. The response has the value of the last call that reached a stateful system. A failed `cas` ends the request, and a write that fails after it may have taken effect has the outcome `info`.",
    ),
  policy: callPolicy
    .optional()
    .describe(
      "Timeouts, retries, retry budget, circuit breaker, limits and hedging for downstream calls. Calls to the same system share one bulkhead, rate limit, retry budget and circuit breaker. Default: the `failover` preset, which uses a 500 ms timeout per attempt and retries for up to 2 s.",
    ),
  policies: z
    .record(identifier, callPolicy)
    .default({})
    .describe("Call policies by system name. Each entry replaces `policy` for calls to that system."),
  discovery: discoverySchema
    .optional()
    .describe(
      "Registry in which each replica looks up the systems that it calls. See [Service discovery](discovery.md). Default: the replicas always know the current nodes.",
    ),
  lease: servingLeaseSchema
    .optional()
    .describe(
      "Lease that each replica needs in order to serve. The replica renews it by calling another system, and rejects requests and health checks while it has none. See [Serving leases](services.md#serving-leases).",
    ),
  periodic: periodicSchema
    .optional()
    .describe(
      "Calls that each replica makes at an interval, without a request, by name. See [Periodic calls](services.md#periodic-calls).",
    ),
  forwardSession: z
    .boolean()
    .default(false)
    .describe(
      "Whether the service forwards writes to the systems in `calls` in the original caller's session, as a proxy does. A store that deduplicates requests then applies the write once even if the caller retries it. If false, each retry is a new write.",
    ),
  blocking: z
    .boolean()
    .default(true)
    .describe(
      "Whether a request holds its slot while it waits for downstream calls, as a thread does. If false, a waiting request releases its slot. When it needs a slot again, it has priority over new requests.",
    ),
  cancellable: z
    .boolean()
    .default(false)
    .describe(
      "Whether the service drops a request when its caller cancels it, and cancels the request's own calls. If false, the request runs to completion.",
    ),
  cores: wholeNumber(1, 100_000)
    .optional()
    .describe(
      "Number of CPU cores that running requests share, equally or by `tenantWeights`. Default: unlimited, so that running requests and their parallel branches never slow each other down.",
    ),
  memory: memorySchema
    .optional()
    .describe(
      "Memory limit of each replica. A replica that exceeds it is OOM-killed and restarted. Makes the service a [replica set](replica-sets.md).",
    ),
  contention: z
    .strictObject({
      halfSpeedAt: z
        .number()
        .positive()
        .describe("Number of running requests at which each runs at half speed."),
      exponent: wholeNumber(1, 8).prefault(2).describe("Steepness of the slowdown."),
    })
    .optional()
    .describe(
      "Slowdown caused by concurrency. With n running requests, each runs at speed 1 / (1 + (n / halfSpeedAt)^exponent).",
    ),
  pauses: z
    .strictObject({
      interval: positiveDistribution.describe("Time from the start of one pause to the start of the next."),
      duration: distribution.describe("Length of a pause. Overlapping pauses add up."),
    })
    .optional()
    .describe(
      "Recurring pauses during which no work is done, such as garbage collection. The `factor` of a `slow-node` fault multiplies both `interval` and `duration`.",
    ),
  coldStart: distribution
    .optional()
    .describe(
      "Startup time with scale to zero. A node with no requests in flight shuts down and takes this long to start again.",
    ),
  idleTimeout: positiveDuration
    .optional()
    .describe(
      "With `coldStart`: the time for which an idle node is kept warm before it shuts down. Default: 0.",
    ),
  warmUp: z
    .strictObject({
      duration: positiveDuration.describe("Time from process start until full speed."),
      initialSpeed: probabilitySchema
        .refine((fraction) => fraction > 0, "`initialSpeed` must be greater than 0")
        .prefault("10%")
        .describe("Initial speed, as a fraction of full speed. It increases linearly."),
    })
    .optional()
    .describe(
      "Reduced speed after a restart or a cold start. It does not apply to a process that is already running when the run begins.",
    ),
}) satisfies z.ZodType<ServiceOptions>;

export function serviceHonors({
  queueDiscipline,
  rateLimit,
  tenantWeights,
  cancellable,
  flagStickiness,
  endpoints: all,
}: ServiceOptions): readonly ContextField[] {
  const hasTenants =
    queueDiscipline === "fair" ||
    rateLimit?.per === "tenant" ||
    flagStickiness === "tenant" ||
    Object.keys(tenantWeights).length > 0 ||
    allSteps({ endpoints: all }).some(({ step }) => step.cache?.per === "tenant");
  return [
    "deadline",
    ...(hasTenants ? (["tenant"] as const) : []),
    ...(queueDiscipline === "priority" ? (["priority"] as const) : []),
    ...(cancellable ? (["cancellation"] as const) : []),
  ];
}

/** Implements `ServerCapability.sizes`. */
export function serviceSizes(options: ServiceOptions): ReadonlyMap<string | undefined, ExchangeSizes> {
  const sizes = new Map<string | undefined, ExchangeSizes>();
  const add = (
    name: string | undefined,
    own: Pick<ServiceOptions, "requestSize" | "responseSize"> = {},
  ): void => {
    const { requestSize = options.requestSize, responseSize = options.responseSize } = own;
    if ((requestSize ?? responseSize) !== undefined)
      sizes.set(name, { requestBytes: requestSize, responseBytes: responseSize });
  };
  const all = Object.entries(options.endpoints ?? {}).map(
    ([name, steps]) => [name, listSteps(steps, [])[0]?.[0]] as const,
  );
  // A single endpoint also serves the requests that name none.
  add(undefined, all.length === 1 ? all[0]![1] : undefined);
  for (const [name, step] of all) add(name, step);
  return sizes;
}

/** Returns whether a request never uses more than one slot at a time. */
export function takesOneSlot(options: ServiceOptions): boolean {
  return options.blocking || !planOf(options).hasParallelWork;
}

/**
 * The step kinds that wait only for service time. During these steps, a request keeps its slot even in a non-blocking
 * service.
 */
const NEVER_WAITS: readonly Step["kind"][] = [
  "work",
  "sequence",
  "chance",
  "flag",
  "if-value",
  "key",
  "fallback",
];

/** Warns if a service with several replicas relies on idempotency keys, because replicas do not share them. */
export function serviceWarnings(options: ServiceOptions, replicas: number): readonly OptionWarning[] {
  const visit = allSteps(options).find(({ step }) => step.idempotent === true || step.saga !== undefined);
  if (visit === undefined || replicas === 1) return [];
  return [
    {
      at: [...visit.at, visit.step.idempotent === true ? "idempotent" : "saga"],
      warning: `each of the ${replicas} replicas keeps its own idempotency keys, so a retry or redelivery that reaches another replica runs again`,
    },
  ];
}

export function ineffectiveServiceOptions(options: ServiceOptions, usage: Usage): Ineffective {
  const {
    concurrency,
    maxInFlight,
    queueSize = Infinity,
    queueDiscipline,
    cores = 0,
    coldStart,
    rateLimit,
    tenantWeights,
    blocking,
    loadShedding,
    warmUp,
    pauses,
  } = options;
  const plan = planOf(options);
  const steps = allSteps(options).map(({ step }) => step);
  const unusedResources = (["pool", "lock"] as const).flatMap((kind) =>
    Object.keys(options[`${kind}s`]).map((name) => [
      `${kind}s.${name}`,
      !steps.some((step) => step[kind] === name) && `no step has \`${kind}: ${name}\``,
    ]),
  );
  const usedFlags = new Set(plan.steps.flatMap((step) => (step.kind === "flag" ? step.name : [])));
  const periodicFlags = new Set(plan.periodic.map(({ flag }) => flag));
  const unusedFlags = Object.keys(options.flags ?? {}).map((name) => [
    `flags.${name}`,
    !usedFlags.has(name) &&
      !periodicFlags.has(name) &&
      `no step has \`flag: ${name}\` or \`unlessFlag: ${name}\``,
  ]);
  const isOneSlot = takesOneSlot(options);
  const bounded = `its callers keep at most ${pluralize(usage.maxInFlight, "request")} in flight per node unless one times out`;
  const neverQueues =
    (queueSize === 0 && "no request ever waits, because `queueSize` is 0") ||
    (typeof maxInFlight === "number" &&
      isOneSlot &&
      maxInFlight <= concurrency &&
      "no request ever waits, because `maxInFlight` does not exceed `concurrency`");
  const unused = options.calls.flat().map(({ at, only, probability }) => [
    ["calls", ...at.slice(0, -1)].join("."),
    // The warning for a downstream call that the service can never make. Skipping the call still draws a random number,
    // which changes the rest of the run. So the warning uses the weaker wording "never applies" instead of "has no
    // effect".
    (probability === 0 && `${NEVER_APPLIES}its \`probability\` is 0`) ||
      (only !== undefined &&
        !(only === "reads" ? usage.hasReads : usage.hasWrites) &&
        `${NEVER_APPLIES}no ${only} arrive`),
  ]);
  return {
    concurrency: concurrency > 1 && isOneSlot && usage.maxInFlight === 1 && bounded,
    queueDiscipline:
      neverQueues ||
      (queueDiscipline === "fair" && usage.tenantProblem) ||
      (queueDiscipline === "priority" && usage.priorityProblem),
    queueSize:
      typeof maxInFlight === "number" &&
      isOneSlot &&
      maxInFlight - concurrency < queueSize &&
      "`maxInFlight` is always reached first",
    queueTimeout: !usage.mayStall && neverQueues,
    loadShedding:
      !usage.mayStall &&
      (neverQueues ||
        (loadShedding?.algorithm === "codel" &&
          typeof maxInFlight === "number" &&
          isOneSlot &&
          maxInFlight - concurrency <= 2 &&
          "CoDel sheds only if at least 3 requests wait, and `maxInFlight` leaves space for fewer")),
    "maxInFlight.latencyThreshold":
      typeof maxInFlight === "object" &&
      maxInFlight.algorithm !== "aimd" &&
      "it applies only to `algorithm: aimd`",
    cores:
      cores >= concurrency &&
      !plan.hasParallelWork &&
      "`cores` is at least `concurrency`, so requests never share a core",
    warmUp:
      (!usage.restarts &&
        coldStart === undefined &&
        "no node of this service restarts or has a `coldStart`") ||
      (warmUp?.initialSpeed === 1 && "with `initialSpeed: 100%`, the service starts at full speed"),
    pauses:
      pauses?.duration.kind === "constant" && pauses.duration.us === 0 && `${NEVER_APPLIES}\`duration\` is 0`,
    lease:
      options.lease?.ttl === undefined &&
      !usage.restarts &&
      "it has no `ttl`, and no node of this service restarts",
    idleTimeout: coldStart === undefined && "the service has no `coldStart`",
    cancellable: !hasBranches(plan) && usage.cancellationProblem,
    blocking:
      !blocking && plan.steps.every(({ kind }) => NEVER_WAITS.includes(kind)) && "the service makes no calls",
    policy: plan.edges.every(({ policyAt }) => policyAt.length > 1) && "no call of this service uses it",
    discovery: plan.edges.length === 0 && "the service makes no calls",
    idempotencyTtl: !usesDisk(plan) && "no step is `idempotent` or a `saga`",
    forwardSession:
      (options.calls.length === 0 && "the service has no `calls`") ||
      (!usage.hasWrites && "no writes arrive") ||
      (!usage.reachesStore && "no call reaches a store, except through a queue or stream"),
    writerSchema: plan.edges.length === 0 && "the service makes no calls",
    errorRate: options.errorRate === 0 && "it is 0",
    flagStickiness: usedFlags.size === 0 && "no step has a `flag` or an `unlessFlag`",
    ...(Object.fromEntries([...unusedResources, ...unusedFlags]) as Ineffective),
    ...ineffectiveStepKeys(options, usage),
    "rateLimit.per": rateLimit?.per === "tenant" && usage.tenantProblem,
    "rateLimit.burst":
      rateLimit?.algorithm !== "token-bucket" && "it applies only to `algorithm: token-bucket`",
    ...Object.fromEntries(
      Object.keys(tenantWeights).map((tenant) => [
        `tenantWeights.${tenant}`,
        usage.hasTenant(tenant) ? usage.tenantProblem : `no request with \`tenant: ${tenant}\` arrives`,
      ]),
    ),
    ...(Object.fromEntries(unused.filter(([, reason]) => reason !== false)) as Ineffective),
  };
}

/** Validates combinations of options. */
export function serviceProblems(options: ServiceOptions): readonly OptionProblem[] {
  return [
    ...queueProblems(options),
    ...coldStartProblems(options),
    ...periodicProblems(options),
    ...schemaNameProblems(options),
    ...stepProblems(options),
  ];
}

function coldStartProblems(options: ServiceOptions): readonly OptionProblem[] {
  if (options.coldStart === undefined) return [];
  return (["lease", "periodic"] as const)
    .filter((option) => options[option] !== undefined)
    .map((option) => ({
      option,
      problem: `\`${option}\` cannot be combined with \`coldStart\`, because a node that has shut down makes no calls`,
      found: option,
      accepted: [],
    }));
}

function periodicProblems({ periodic = {}, flags = {} }: ServiceOptions): readonly OptionProblem[] {
  const names = Object.keys(flags);
  return Object.entries(periodic).flatMap(([name, { flag }]) =>
    flag === undefined || names.includes(flag)
      ? []
      : {
          option: ["periodic", name, "flag"],
          problem: `unknown flag "${flag}"`,
          found: flag,
          accepted: names.length > 0 ? names : [`flags: { ${flag}: 10% } in this service`],
        },
  );
}

function queueProblems({
  loadShedding,
  queueDiscipline,
  tenantWeights,
  cores,
}: ServiceOptions): readonly OptionProblem[] {
  if (Object.keys(tenantWeights).length > 0 && queueDiscipline !== "fair" && cores === undefined) {
    const problem = "`tenantWeights` has no effect without `queueDiscipline: fair` or `cores`";
    return [
      {
        option: "tenantWeights",
        problem,
        found: JSON.stringify(tenantWeights),
        accepted: ["queueDiscipline: fair", "cores: 1"],
      },
    ];
  }
  if (loadShedding?.adaptiveLifo !== true || queueDiscipline === "fifo") return [];
  const problem = "`adaptiveLifo` requires `queueDiscipline: fifo`";
  return [{ option: "queueDiscipline", problem, found: queueDiscipline, accepted: ["fifo"] }];
}
