import * as z from "zod";
import { pluralize } from "../../base/index.ts";
import {
  distribution,
  NEVER_APPLIES,
  positiveDistribution,
  positiveDuration,
  probability as probabilitySchema,
  wholeNumber,
  type ContextField,
  type Distribution,
  type Ineffective,
  type OptionProblem,
  type SystemCall,
  type Usage,
} from "../../runtime/index.ts";
import { callPolicy, rateLimitSchema, type CallPolicy, type RateLimit } from "../../rpc/index.ts";
import type { Weights } from "../requests.ts";
import { adaptiveLimitSchema, type AdaptiveLimitPolicy } from "./adaptive-limit.ts";
import { callList, type CallStep } from "./call-list.ts";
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
  /** Whether a request holds its slot while it waits for downstream calls, as a thread does. */
  readonly blocking: boolean;
  /** Whether the service drops requests that their caller cancels. */
  readonly cancellable: boolean;
  /** The number of CPU cores that running requests share. Default: one per slot. */
  readonly cores?: number | undefined;
  readonly contention?: { readonly halfSpeedAt: number; readonly exponent: number } | undefined;
  readonly pauses?: { readonly interval: Distribution; readonly duration: Distribution } | undefined;
  readonly coldStart?: Distribution | undefined;
  readonly warmUp?: { readonly duration: number; readonly initialSpeed: number } | undefined;
}

export const serviceOptions = z.strictObject({
  concurrency: wholeNumber(1, 100_000)
    .prefault(1)
    .describe(
      "Number of slots, each of which serves one request at a time (c in M/M/c). Other requests wait in the queue.",
    ),
  serviceTime: distribution
    .prefault("exponential(10ms)")
    .describe("Service time of a request, excluding its downstream calls."),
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
      "Timeouts, retries, retry budget, circuit breaker, limits and hedging for downstream calls. By default, an attempt times out after 500 ms and is retried for up to 2 s. Calls to the same system with the same policy share one bulkhead, rate limit, retry budget and circuit breaker.",
    ),
  blocking: z
    .boolean()
    .default(true)
    .describe(
      "Whether a request holds its slot while it waits for downstream calls, as a thread does. If false, the slot is released to the next request.",
    ),
  cancellable: z
    .boolean()
    .default(false)
    .describe(
      "Whether the service drops a request when its caller cancels it. If false, the request runs to completion.",
    ),
  cores: wholeNumber(1, 100_000)
    .optional()
    .describe(
      "Number of CPU cores that running requests share, equally or by `tenantWeights`. Default: one per slot.",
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

/** Returns the service's downstream calls, for scenario validation. */
export function serviceCalls({ calls, policy: common }: ServiceOptions): readonly SystemCall[] {
  return calls.flat().map(({ probability, to, at, only, policy }) => ({
    at: ["calls", ...at],
    system: to,
    only,
    probability,
    retriesByDefault: true,
    policy: policy ?? common,
    policyAt: policy === undefined ? ["policy"] : ["calls", ...at.slice(0, -1), "policy"],
  }));
}

export function serviceHonors({
  queueDiscipline,
  rateLimit,
  tenantWeights,
  cancellable,
}: ServiceOptions): readonly ContextField[] {
  const hasTenants =
    queueDiscipline === "fair" || rateLimit?.per === "tenant" || Object.keys(tenantWeights).length > 0;
  return [
    "deadline",
    ...(hasTenants ? (["tenant"] as const) : []),
    ...(queueDiscipline === "priority" ? (["priority"] as const) : []),
    ...(cancellable ? (["cancellation"] as const) : []),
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
  const calls = options.calls.flat();
  const bounded = `its callers keep at most ${pluralize(usage.maxInFlight, "request")} in flight per node unless one times out`;
  const neverQueues =
    (queueSize === 0 && "no request ever waits, because `queueSize` is 0") ||
    (typeof maxInFlight === "number" &&
      maxInFlight <= concurrency &&
      "no request ever waits, because `maxInFlight` does not exceed `concurrency`");
  const unused = calls.map(({ at, only, probability }) => [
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
    concurrency: concurrency > 1 && usage.maxInFlight === 1 && bounded,
    queueDiscipline:
      neverQueues ||
      (queueDiscipline === "fair" && usage.tenantProblem) ||
      (queueDiscipline === "priority" && usage.priorityProblem),
    queueSize:
      typeof maxInFlight === "number" &&
      maxInFlight - concurrency < queueSize &&
      "`maxInFlight` is always reached first",
    queueTimeout: !usage.mayStall && neverQueues,
    loadShedding:
      !usage.mayStall &&
      (neverQueues ||
        (loadShedding?.algorithm === "codel" &&
          typeof maxInFlight === "number" &&
          maxInFlight - concurrency <= 2 &&
          "CoDel sheds only if at least 3 requests wait, and `maxInFlight` leaves space for fewer")),
    "maxInFlight.latencyThreshold":
      typeof maxInFlight === "object" &&
      maxInFlight.algorithm !== "aimd" &&
      "it applies only to `algorithm: aimd`",
    cores: cores >= concurrency && "`cores` is at least `concurrency`, so requests never share a core",
    warmUp:
      (!usage.restarts &&
        coldStart === undefined &&
        "no node of this service restarts or has a `coldStart`") ||
      (warmUp?.initialSpeed === 1 && "with `initialSpeed: 100%`, the service starts at full speed"),
    pauses:
      pauses?.duration.kind === "constant" && pauses.duration.us === 0 && `${NEVER_APPLIES}\`duration\` is 0`,
    cancellable: usage.cancellationProblem,
    blocking: !blocking && calls.length === 0 && "the service makes no calls",
    policy: calls.every(({ policy }) => policy !== undefined) && "no call of this service uses it",
    "rateLimit.per": rateLimit?.per === "tenant" && usage.tenantProblem,
    "rateLimit.burst":
      rateLimit?.algorithm !== "token-bucket" && "it applies only to `algorithm: token-bucket`",
    ...Object.fromEntries(
      Object.keys(tenantWeights).map((tenant) => [
        `tenantWeights.${tenant}`,
        usage.tenants.has(tenant) ? usage.tenantProblem : `no request with \`tenant: ${tenant}\` arrives`,
      ]),
    ),
    ...(Object.fromEntries(unused.filter(([, reason]) => reason !== false)) as Ineffective),
  };
}

/** Validates combinations of options. */
export function serviceProblems({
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
