import * as z from "zod";
import { counted } from "../../base/index.ts";
import {
  distribution,
  NEVER_APPLIES,
  positiveDistribution,
  positiveDuration,
  probability,
  wholeNumber,
  type ContextField,
  type Distribution,
  type Ineffective,
  type OptionProblem,
  type SystemCall,
  type Usage,
} from "../../runtime/index.ts";
import { callPolicy, rateLimit, type CallPolicy, type RateLimit } from "../../rpc/index.ts";
import type { Weights } from "../tenant.ts";
import { adaptiveRoom, type AdaptiveRoom } from "./adaptive-limit.ts";
import { callList, type CallStep } from "./call-list.ts";
import { shedding, type Shedding } from "./shedding.ts";

/** The order in which waiting requests are taken. `fair` goes round the tenants, `priority` takes 0 first and 9 last. */
export const QUEUE_ORDERS = ["fifo", "lifo", "priority", "fair"] as const;
export type QueueOrder = (typeof QUEUE_ORDERS)[number];

/**
 * A service: so many requests in work at once (M/M/c, M/G/c), the others wait or are refused (M/M/c/K), and each may call other
 * systems before it is answered.
 */
export interface ServiceOptions {
  readonly concurrency: number;
  /** The service time of a request on its own, without the calls that it makes. */
  readonly serviceTime: Distribution;
  readonly queueDiscipline: QueueOrder;
  /** Shares of tenants in the queue's turns and in the processors; 1 unless given. */
  readonly tenantWeights: Weights;
  /** Requests that may be inside, in work and waiting; a further one is refused. Without it there is no bound. */
  readonly maxInFlight?: number | AdaptiveRoom | undefined;
  readonly loadShedding?: Shedding | undefined;
  readonly rateLimit?: RateLimit | undefined;
  /** The longest wait in the queue, drawn for each request that waits; then it is refused. */
  readonly queueTimeout?: Distribution | undefined;
  readonly calls: readonly CallStep[];
  /** Of each call that has none of its own. */
  readonly policy?: CallPolicy | undefined;
  /** A request keeps its slot while it waits for the calls that it makes, as a thread does. */
  readonly blocking: boolean;
  /** A request whose caller says that it no longer waits is given up. */
  readonly cancellable: boolean;
  /** Processors that the requests in work share; one for each slot unless given. */
  readonly cores?: number | undefined;
  readonly contention?: { readonly halfSpeedAt: number; readonly exponent: number } | undefined;
  readonly pauses?: { readonly interval: Distribution; readonly duration: Distribution } | undefined;
  readonly coldStart?: Distribution | undefined;
  readonly warmUp?: { readonly duration: number; readonly initialSpeed: number } | undefined;
}

export const serviceOptions = z.strictObject({
  concurrency: wholeNumber(1, 100_000)
    .prefault(1)
    .describe("requests that are in work at once; the others wait"),
  serviceTime: distribution
    .prefault("exponential(10ms)")
    .describe("service time of a request, without the calls that it makes"),
  queueDiscipline: z
    .enum(QUEUE_ORDERS)
    .default("fifo")
    .describe(
      "order of those who wait: fifo, the oldest first; lifo, the newest first; priority, 0 before 9; fair, the tenants in turn",
    ),
  tenantWeights: z
    .record(z.string(), z.number().positive().max(1_000))
    .default({})
    .describe(
      "weights of tenants, by name (default: 1). With `queue: fair`, waiting tenants are served in this proportion. With `cores`, each running request gets CPU time in proportion to its tenant's weight",
    ),
  maxInFlight: z
    .union([wholeNumber(1), adaptiveRoom])
    .optional()
    .describe(
      "requests that may be inside, in work and waiting; a further one is refused. aimd, gradient: a number that follows from the time that they spend there",
    ),
  loadShedding: shedding
    .optional()
    .describe("load shedding: requests are refused while they wait, so that the others do not wait long"),
  rateLimit: rateLimit
    .optional()
    .describe(
      "rate limit: 100/s. What is over it is answered `throttled`, with the time after which to ask again",
    ),
  queueTimeout: distribution
    .optional()
    .describe(
      "queue timeout: the maximum total time that a request may wait before it is rejected. It includes waiting for a slot, for the `cpu` and for a `pause` to end",
    ),
  calls: callList
    .prefault([])
    .describe(
      "systems that a request needs, one after another: `store`, or `[cache, store]`; an inner list is called side by side: `[[users, stock], store]`. A call that only a share of the requests needs, or with a policy of its own, is `{ to: store, share: 10%, policy: … }`. The response has the value of the last call that reached a system with state. A failed `cas` ends the request, and a write that fails after it may have had an effect is `info`",
    ),
  policy: callPolicy
    .optional()
    .describe(
      "timeouts, retries, retry budgets, circuit breakers, limits and hedging of its calls. By default, an attempt times out after 500 ms and is retried for up to 2 s. Calls to the same system with the same policy share one bulkhead, rate limit, retry budget and circuit breaker",
    ),
  blocking: z
    .boolean()
    .default(true)
    .describe("false: a request that waits for a call gives its slot to the next one"),
  cancellable: z
    .boolean()
    .default(false)
    .describe(
      "a request is given up when its caller says that it no longer waits; it is worked on all the same unless given",
    ),
  cores: wholeNumber(1, 100_000)
    .optional()
    .describe("processors that the running requests share, equally or by `weights` (default: one per slot)"),
  contention: z
    .strictObject({
      halfSpeedAt: z.number().positive().describe("requests in work at which each has half its speed"),
      exponent: wholeNumber(1, 8).prefault(2).describe("steepness"),
    })
    .optional()
    .describe(
      "requests in work slow each other down: with n of them each has the speed 1 / (1 + (n / at)^power)",
    ),
  pauses: z
    .strictObject({
      interval: positiveDistribution.describe("from the beginning of one pause to that of the next"),
      duration: distribution.describe("length of a pause; overlapping ones add up"),
    })
    .optional()
    .describe(
      "times in which no work is done, such as garbage collections; the `factor` of a `slow-node` fault multiplies both `every` and `for`",
    ),
  coldStart: distribution
    .optional()
    .describe("scale to zero: a node with nothing inside is switched off, and takes this long to start"),
  warmUp: z
    .strictObject({
      duration: positiveDuration.describe("time from the start until it has its full speed"),
      initialSpeed: probability
        .refine((share) => share > 0, "a service without any speed would never warm up")
        .prefault("10%")
        .describe("share of its speed at first; it grows evenly"),
    })
    .optional()
    .describe(
      "a process that has just started works more slowly: after a restart or a start from zero, not at the beginning of the run",
    ),
}) satisfies z.ZodType<ServiceOptions>;

/** Calls to other systems, for the check of a document. */
export function serviceCalls({ calls, policy: common }: ServiceOptions): readonly SystemCall[] {
  return calls.flat().map(({ probability, to, at, only, policy }) => ({
    at: ["calls", ...at],
    system: to,
    only,
    share: probability,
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
  const bounded = `its callers keep at most ${counted(usage.maxInFlight, "request")} in flight per node unless one times out`;
  const neverQueues =
    typeof maxInFlight === "number" &&
    maxInFlight <= concurrency &&
    "no request ever waits, because `maxInFlight` does not exceed `concurrency`";
  const unused = calls.map(({ at, only, probability }) => [
    ["calls", ...at.slice(0, -1)].join("."),
    // An unused call still consumes a random draw.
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
    cores: cores >= concurrency && "each of the `concurrency` already has a core",
    warmUp:
      (!usage.restarts &&
        coldStart === undefined &&
        "no node of this service restarts or has a cold `coldStart`") ||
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
        `weights.${tenant}`,
        usage.tenants.has(tenant) ? usage.tenantProblem : `no request with \`tenant: ${tenant}\` arrives`,
      ]),
    ),
    ...(Object.fromEntries(unused.filter(([, reason]) => reason !== false)) as Ineffective),
  };
}

/** What cannot be meant, where it takes several options to see it. */
export function serviceProblems({
  loadShedding,
  queueDiscipline,
  tenantWeights,
  cores,
}: ServiceOptions): readonly OptionProblem[] {
  if (Object.keys(tenantWeights).length > 0 && queueDiscipline !== "fair" && cores === undefined) {
    const problem = "these weights have no effect: tenants share a queue that is fair, or processors";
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
  const problem = "a queue whose newest request may be next is otherwise first come, first served";
  return [{ option: "queueDiscipline", problem, found: queueDiscipline, accepted: ["fifo"] }];
}
