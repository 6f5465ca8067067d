/** The scenario keys of endpoints, steps, pools and locks. */
import * as z from "zod";
import { callPolicy, type CallPolicy } from "../../../rpc/index.ts";
import {
  distribution,
  messageSize,
  identifier,
  positiveDuration,
  probability,
  target,
  wholeNumber,
  type Distribution,
} from "../../../runtime/index.ts";

const MAX_REPEAT = 100_000;

const cache = z.strictObject({
  ttl: positiveDuration.describe("Time for which a result is reused."),
  per: z
    .enum(["key", "tenant", "all"])
    .default("key")
    .describe(
      "Scope of a cache entry: one entry per `key`, one per `tenant`, or a single entry for `all` requests. By default, each client is its own tenant.",
    ),
  refreshAhead: probability
    .optional()
    .describe(
      "If an entry is older than this fraction of its TTL, a hit also refreshes the entry in the background. Default: never.",
    ),
});

/** A step as written in a scenario, with quantities parsed. */
export interface StepConfig {
  readonly serviceTime?: Distribution | undefined;
  readonly serviceTimePerItem?: Distribution | undefined;
  readonly itemsOf?: string | undefined;
  readonly errorRate?: number | undefined;
  readonly crashRate?: number | undefined;
  readonly call?: string | undefined;
  readonly policy?: CallPolicy | undefined;
  readonly delete?: true | undefined;
  readonly compensate?: string | undefined;
  readonly update?: string | undefined;
  readonly add?: number | undefined;
  readonly write?: "plain" | "cas" | undefined;
  readonly maxAttempts?: number | undefined;
  readonly steps?: Steps | undefined;
  readonly parallel?: readonly Steps[] | undefined;
  readonly saga?: string | undefined;
  readonly durable?: boolean | undefined;
  readonly compensateFailedStep?: "if-indeterminate" | "always" | "never" | undefined;
  readonly onCompensationFailure?: "retry" | "continue" | "stop" | undefined;
  readonly retryInterval?: number | undefined;
  readonly sagaStep?: string | undefined;
  readonly onFailure?: Steps | undefined;
  readonly sagaCompensation?: string | undefined;
  readonly probability?: number | undefined;
  readonly flag?: string | undefined;
  readonly unlessFlag?: string | undefined;
  readonly ifValue?: "missing" | "present" | undefined;
  readonly key?: string | undefined;
  readonly keys?: number | undefined;
  readonly optional?: boolean | undefined;
  readonly fallback?: Steps | undefined;
  readonly repeat?: number | undefined;
  readonly concurrency?: number | undefined;
  readonly batch?: number | undefined;
  readonly cache?: z.output<typeof cache> | undefined;
  readonly idempotent?: boolean | undefined;
  readonly lock?: string | undefined;
  readonly lockMode?: "exclusive" | "shared" | undefined;
  readonly pool?: string | undefined;
  readonly acquireTimeout?: number | undefined;
  readonly readOnly?: boolean | undefined;
  readonly requestSize?: number | undefined;
  readonly responseSize?: number | undefined;
}

/** A step, or a list of steps that run in sequence. A string is short for `{ call: … }`. */
export type Steps = string | StepConfig | readonly (string | StepConfig)[];

const nestedStep = z.lazy(() => step);
const steps: z.ZodType<Steps> = z
  .union(
    [target, nestedStep, z.array(z.union([target, nestedStep], "a step is expected here"))],
    "a step or a list of steps is expected here",
  )
  .meta({ id: "steps" });

const step: z.ZodType<StepConfig> = z
  .strictObject({
    serviceTime: distribution.describe("Action: spends this much time processing the request."),
    serviceTimePerItem: distribution.describe(
      "Action: spends this much time on each item of a batched call, or of `itemsOf`, in addition to `serviceTime`.",
    ),
    itemsOf: identifier.describe(
      "With `serviceTimePerItem`: a system whose current size is the number of items. The size of a queue or stream is its waiting messages, and that of a service is its replicas. See [Work that grows with another system](endpoints.md#work-that-grows-with-another-system).",
    ),
    errorRate: probability.describe("Action: fails with this probability, after the step's `serviceTime`."),
    crashRate: probability.describe(
      "Action: crashes the replica's process with this probability, after the step's `serviceTime`. All of its requests are lost. Makes the service a replica set, whose controller restarts the process.",
    ),
    call: target.describe(
      "Action: calls a system or one of its endpoints, such as `mail` or `stock.reserve`. Stores and caches have the endpoints `read` and `write`, which use the request's key. A call to a queue or stream publishes a message.",
    ),
    update: identifier.describe(
      "Action: a read-modify-write on this store or cache. It reads the request's key, runs its `steps` if there are any, and writes the value plus `add`. A key that was never written is 0.",
    ),
    steps: steps.describe("Action: runs steps in sequence."),
    parallel: z
      .array(steps)
      .min(1)
      .describe(
        "Action: runs branches in parallel, each a step or a list of steps. The step fails as soon as one branch fails. The other branches continue unless the service is `cancellable`. Inside a `lock`, `pool`, `idempotent` step or saga, the step waits for all branches to end before it fails.",
      ),
    saga: identifier.describe(
      "Action: runs `steps` as an orchestrated saga with this name. If a step fails, the `compensate` calls of the earlier steps run in reverse order. A saga ignores the request's deadline and cancellation, and runs once per idempotency key.",
    ),
    policy: callPolicy.describe(
      "With `call` or `update`: a call policy that replaces the service's policy for this step. The step gets its own circuit breaker, retry budget, rate limit and bulkhead.",
    ),
    delete: z
      .literal(true)
      .describe(
        "With a `call` that writes to a store: deletes the key instead of storing a value, as when a cache entry is invalidated.",
      ),
    compensate: target.describe("With a step of a `saga`: the endpoint that undoes the step."),
    add: z.number().int().describe("With `update`: the amount to add. It may be negative. Default: 1."),
    write: z
      .enum(["plain", "cas"])
      .describe(
        "With `update`: `plain` overwrites the value, and `cas` fails with `conflict` if it has changed since the read. Default: plain.",
      ),
    maxAttempts: wholeNumber(1, 1_000).describe(
      "With `write: cas`: the number of times that the update is tried, without backoff. Default: 1.",
    ),
    durable: z
      .boolean()
      .describe(
        "With `saga`: whether progress is synced to the node's disk before each step, so that the saga resumes after a crash. Default: true.",
      ),
    compensateFailedStep: z
      .enum(["if-indeterminate", "always", "never"])
      .describe(
        "With `saga`: whether the step that failed is compensated too. Default: if-indeterminate, which compensates the step only if it may have taken effect.",
      ),
    onCompensationFailure: z
      .enum(["retry", "continue", "stop"])
      .describe(
        "With `saga`: whether to `retry` a failed compensation until it succeeds, `continue` with the next one, or `stop`. Default: retry.",
      ),
    retryInterval: positiveDuration.describe(
      "With `saga`: the delay before a compensation is retried. Default: 1s.",
    ),
    sagaStep: identifier.describe(
      "Name of the choreographed saga that this step belongs to. If the step definitely fails, `onFailure` runs instead of the endpoint's remaining steps, and the request succeeds.",
    ),
    onFailure: steps.describe(
      "With `sagaStep`: the steps that announce the failure, usually a call to a queue.",
    ),
    sagaCompensation: identifier.describe(
      "Name of a choreographed saga. This step undoes the service's `sagaStep` in that saga.",
    ),
    probability: probability.describe("Probability that a request runs this step. Default: 100%."),
    flag: identifier.describe("Name of a feature flag under `flags`. The step runs only if the flag is on."),
    unlessFlag: identifier.describe(
      "Name of a feature flag under `flags`. The step runs only if the flag is off.",
    ),
    ifValue: z
      .enum(["missing", "present"])
      .describe(
        "Runs the step only if the read in the previous step found no value, or found one. Consecutive steps with `ifValue` test the same read. A failed `optional` read counts as `missing`.",
      ),
    key: identifier.describe("Key that this step uses instead of the request's key."),
    keys: wholeNumber(1, 1_000_000).describe(
      "Makes this step use a random key, chosen from this many keys. The keys have the same names as a workload's keys. A retried request picks the same key.",
    ),
    optional: z
      .boolean()
      .describe("Whether the request continues if this step fails. Its response then counts as degraded."),
    fallback: steps.describe("Steps that run if this step fails. The response then counts as degraded."),
    repeat: wholeNumber(1, MAX_REPEAT).describe(
      "Number of items for which this step runs. Each item has its own key, derived from the request's key.",
    ),
    concurrency: wholeNumber(1, MAX_REPEAT).describe(
      "With `repeat`: the number of runs in parallel. Default: 1.",
    ),
    batch: wholeNumber(1, MAX_REPEAT).describe(
      "With `repeat`: the number of items that one run handles. Default: 1.",
    ),
    cache: z
      .union([positiveDuration.transform((ttl): z.output<typeof cache> => ({ ttl, per: "key" })), cache])
      .describe(
        "Caches the step's successful result and reuses it instead of running the step again. Degraded results are not cached. The step must not write. Each node has its own entries. A duration is short for `{ ttl: … }`.",
      ),
    idempotent: z
      .boolean()
      .describe(
        "Whether the step runs only once for all retries and redeliveries of a request. Each node keeps the idempotency keys on its disk for `idempotencyTtl`. A duplicate waits for the original to finish.",
      ),
    lock: identifier.describe("Lock to hold during this step, by its key under `locks`."),
    lockMode: z
      .enum(["exclusive", "shared"])
      .describe(
        "With a local `lock`: `shared` steps can hold the lock together, and an `exclusive` step holds it alone. A waiting exclusive step blocks later shared ones. Default: exclusive.",
      ),
    pool: identifier.describe(
      "Name of a pool under `pools`. The step holds one of the pool's connections while it runs.",
    ),
    acquireTimeout: positiveDuration.describe(
      "With `lock` or `pool`: the maximum time that this step waits for each, like `lock_timeout` in PostgreSQL. Default: the `acquireTimeout` of the lock or pool.",
    ),
    readOnly: z
      .boolean()
      .describe(
        "Whether the endpoint is free of side effects. Failures of a read-only endpoint are definite, and `retryMethods: safe` retries them. Default: true if the endpoint makes calls and all of them are reads.",
      ),
    requestSize: messageSize.describe(
      "Size of a request to the endpoint, on every hop. Default: the service's `requestSize`.",
    ),
    responseSize: messageSize.describe(
      "Size of a successful response of the endpoint, on every hop. Default: the service's `responseSize`.",
    ),
  })
  .partial()
  .meta({ id: "step", title: "a step" });

export const endpoints = z
  .record(identifier, steps)
  .refine((all) => Object.keys(all).length > 0, "at least one endpoint is required");

const acquireTimeout = positiveDuration
  .optional()
  .describe(
    "Maximum time to wait. A wait also ends at the request's propagated deadline. Default: unlimited.",
  );

const pool = z.strictObject({
  size: wholeNumber(1, 100_000).describe("Number of connections on each node."),
  acquireTimeout,
  connectTime: distribution
    .optional()
    .describe(
      "Time to open a connection. If set, connections are opened on demand, and each new connection goes to the first waiter. By default, all connections are open from the start.",
    ),
});

export const pools = z.record(
  identifier,
  z.union([wholeNumber(1, 100_000).transform((size): z.output<typeof pool> => ({ size })), pool]),
);

const lock = z.strictObject({
  perKey: z.boolean().default(false).describe("Whether each key has its own lock."),
  acquireTimeout,
  store: identifier
    .optional()
    .describe(
      "Store that holds the lock as a lease, so that all nodes and services share it. Default: each node has its own mutex.",
    ),
  ttl: positiveDuration
    .optional()
    .describe("With `store`: the time after which the lease expires. Default: 10s."),
  renewInterval: positiveDuration
    .optional()
    .describe("With `store`: the interval at which the holder renews the lease. Default: never."),
  retryInterval: positiveDuration
    .optional()
    .describe("With `store`: the interval at which a waiter tries again. Default: 100ms."),
  fencing: z
    .boolean()
    .optional()
    .describe(
      "With `store`: whether the holder's calls carry a fencing token. A store rejects these calls after it has seen the token of a later holder. Default: false.",
    ),
});

export const locks = z.record(identifier, lock);

export type PoolConfig = z.output<typeof pool>;
export type LockConfig = z.output<typeof lock>;
