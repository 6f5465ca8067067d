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
  readonly slots: number;
  /** The service time of a request on its own, without the calls that it makes. */
  readonly work: Distribution;
  readonly queue: QueueOrder;
  /** Shares of tenants in the queue's turns and in the processors; 1 unless given. */
  readonly weights: Weights;
  /** Requests that may be inside, in work and waiting; a further one is refused. Without it there is no bound. */
  readonly room?: number | AdaptiveRoom | undefined;
  readonly shed?: Shedding | undefined;
  readonly limit?: RateLimit | undefined;
  /** The longest wait in the queue, drawn for each request that waits; then it is refused. */
  readonly patience?: Distribution | undefined;
  readonly calls: readonly CallStep[];
  /** Of each call that has none of its own. */
  readonly policy?: CallPolicy | undefined;
  /** A request keeps its slot while it waits for the calls that it makes, as a thread does. */
  readonly holds: boolean;
  /** A request whose caller says that it no longer waits is given up. */
  readonly cancels: boolean;
  /** Processors that the requests in work share; one for each slot unless given. */
  readonly cores?: number | undefined;
  readonly contention?: { readonly at: number; readonly power: number } | undefined;
  readonly pauses?: { readonly every: Distribution; readonly for: Distribution } | undefined;
  readonly start?: Distribution | undefined;
  readonly warmUp?: { readonly for: number; readonly from: number } | undefined;
}

export const serviceOptions = z.strictObject({
  slots: wholeNumber(1, 100_000).prefault(1).describe("requests that are in work at once; the others wait"),
  work: distribution
    .prefault("exponential(10ms)")
    .describe("service time of a request, without the calls that it makes"),
  queue: z
    .enum(QUEUE_ORDERS)
    .default("fifo")
    .describe(
      "order of those who wait: fifo, the oldest first; lifo, the newest first; priority, 0 before 9; fair, the tenants in turn",
    ),
  weights: z
    .record(z.string(), z.number().positive().max(1_000))
    .default({})
    .describe(
      "weights of tenants, by name (default: 1). With `queue: fair`, waiting tenants are served in this proportion. With `cores`, each running request gets CPU time in proportion to its tenant's weight",
    ),
  room: z
    .union([wholeNumber(1), adaptiveRoom])
    .optional()
    .describe(
      "requests that may be inside, in work and waiting; a further one is refused. aimd, gradient: a number that follows from the time that they spend there",
    ),
  shed: shedding
    .optional()
    .describe("load shedding: requests are refused while they wait, so that the others do not wait long"),
  limit: rateLimit
    .optional()
    .describe(
      "rate limit: 100/s. What is over it is answered `throttled`, with the time after which to ask again",
    ),
  patience: distribution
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
  holds: z
    .boolean()
    .default(true)
    .describe("false: a request that waits for a call gives its slot to the next one"),
  cancels: z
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
      at: z.number().positive().describe("requests in work at which each has half its speed"),
      power: wholeNumber(1, 8).prefault(2).describe("steepness"),
    })
    .optional()
    .describe(
      "requests in work slow each other down: with n of them each has the speed 1 / (1 + (n / at)^power)",
    ),
  pauses: z
    .strictObject({
      every: positiveDistribution.describe("from the beginning of one pause to that of the next"),
      for: distribution.describe("length of a pause; overlapping ones add up"),
    })
    .optional()
    .describe(
      "times in which no work is done, such as garbage collections; the `factor` of a `slow-node` fault multiplies both `every` and `for`",
    ),
  start: distribution
    .optional()
    .describe("scale to zero: a node with nothing inside is switched off, and takes this long to start"),
  warmUp: z
    .strictObject({
      for: positiveDuration.describe("time from the start until it has its full speed"),
      from: probability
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
  return calls.flat().map(({ share, to, at, only, policy }) => ({
    at: ["calls", ...at],
    system: to,
    only,
    share,
    policy: policy ?? common,
    policyAt: policy === undefined ? ["policy"] : ["calls", ...at.slice(0, -1), "policy"],
  }));
}

export function serviceHonors({ queue, limit, weights, cancels }: ServiceOptions): readonly ContextField[] {
  const hasTenants = queue === "fair" || limit?.per === "tenant" || Object.keys(weights).length > 0;
  return [
    "deadline",
    ...(hasTenants ? (["tenant"] as const) : []),
    ...(queue === "priority" ? (["priority"] as const) : []),
    ...(cancels ? (["cancellation"] as const) : []),
  ];
}

export function ineffectiveServiceOptions(options: ServiceOptions, usage: Usage): Ineffective {
  const { slots, room, queue, cores = 0, start, limit, weights, holds, shed, warmUp, pauses } = options;
  const calls = options.calls.flat();
  const bounded = `its callers keep at most ${counted(usage.maxInFlight, "request")} in flight per node unless one times out`;
  const neverQueues =
    typeof room === "number" &&
    room <= slots &&
    "no request ever waits, because `room` does not exceed `slots`";
  const unused = calls.map(({ at, only, share }) => [
    ["calls", ...at.slice(0, -1)].join("."),
    // An unused call still consumes a random draw.
    (share === 0 && `${NEVER_APPLIES}its \`share\` is 0`) ||
      (only !== undefined &&
        !(only === "reads" ? usage.hasReads : usage.hasWrites) &&
        `${NEVER_APPLIES}no ${only} arrive`),
  ]);
  return {
    slots: slots > 1 && usage.maxInFlight === 1 && bounded,
    queue:
      neverQueues ||
      (queue === "fair" && usage.tenantProblem) ||
      (queue === "priority" && usage.priorityProblem),
    patience: !usage.mayStall && neverQueues,
    shed:
      !usage.mayStall &&
      (neverQueues ||
        (shed?.by === "codel" &&
          typeof room === "number" &&
          room - slots <= 2 &&
          "CoDel sheds only if at least 3 requests wait, and `room` leaves space for fewer")),
    "room.timeout": typeof room === "object" && room.by !== "aimd" && "it applies only to `by: aimd`",
    cores: cores >= slots && "each of the `slots` already has a core",
    warmUp:
      (!usage.restarts && start === undefined && "no node of this service restarts or has a cold `start`") ||
      (warmUp?.from === 1 && "with `from: 100%`, the service starts at full speed"),
    pauses: pauses?.for.kind === "constant" && pauses.for.us === 0 && `${NEVER_APPLIES}\`for\` is 0`,
    cancels: usage.cancellationProblem,
    holds: !holds && calls.length === 0 && "the service makes no calls",
    policy: calls.every(({ policy }) => policy !== undefined) && "no call of this service uses it",
    "limit.per": limit?.per === "tenant" && usage.tenantProblem,
    "limit.burst": limit?.by !== "bucket" && "it applies only to `by: bucket`",
    ...Object.fromEntries(
      Object.keys(weights).map((tenant) => [
        `weights.${tenant}`,
        usage.tenants.has(tenant) ? usage.tenantProblem : `no request with \`tenant: ${tenant}\` arrives`,
      ]),
    ),
    ...(Object.fromEntries(unused.filter(([, reason]) => reason !== false)) as Ineffective),
  };
}

/** What cannot be meant, where it takes several options to see it. */
export function serviceProblems({ shed, queue, weights, cores }: ServiceOptions): readonly OptionProblem[] {
  if (Object.keys(weights).length > 0 && queue !== "fair" && cores === undefined) {
    const problem = "these weights have no effect: tenants share a queue that is fair, or processors";
    return [
      { option: "weights", problem, found: JSON.stringify(weights), accepted: ["queue: fair", "cores: 1"] },
    ];
  }
  if (shed?.newestFirst !== true || queue === "fifo") return [];
  const problem = "a queue whose newest request may be next is otherwise first come, first served";
  return [{ option: "queue", problem, found: queue, accepted: ["fifo"] }];
}
