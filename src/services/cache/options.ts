import * as z from "zod";
import { callPolicy, type CallPolicy } from "../../rpc/index.ts";
import {
  distribution,
  duration,
  inBackground,
  inSequence,
  NEVER_APPLIES,
  NO_DEMAND,
  positiveDuration,
  probability,
  wholeNumber,
  type Demand,
  type DemandContext,
  type Distribution,
  type Ineffective,
  type Linked,
  type OptionProblem,
  type RequestClass,
  type SystemCall,
  type Usage,
} from "../../runtime/index.ts";
import { POLICY_NAMES, type PolicyName } from "./replacement.ts";

export const WRITE_POLICIES = ["invalidate", "write-through", "write-behind", "write-around"] as const;

/** The options of a cache. Times are in microseconds. */
export interface CacheOptions {
  readonly calls: string;
  readonly capacity: number;
  readonly eviction: PolicyName;
  readonly ttl?: number | undefined;
  readonly slidingTtl?: boolean | undefined;
  readonly ttlJitter: number;
  readonly negativeTtl?: number | undefined;
  readonly writePolicy: (typeof WRITE_POLICIES)[number];
  readonly flushInterval?: number | undefined;
  readonly singleFlight: boolean;
  readonly leases: boolean;
  readonly staleWhileRevalidate: number;
  readonly refreshAhead?: number | undefined;
  readonly serviceTime?: Distribution | undefined;
  readonly policy?: CallPolicy | undefined;
  readonly warm: boolean;
  readonly linked?: Linked | undefined;
}

export const cacheOptions = z.strictObject({
  calls: z
    .string()
    .min(1)
    .describe("Backing system, by its key under `services`: a store, a service or another cache."),
  capacity: wholeNumber(1, 100_000_000).prefault(10_000).describe("Maximum number of entries."),
  eviction: z.enum(POLICY_NAMES).default("lru").describe("Eviction policy."),
  warm: z
    .boolean()
    .default(false)
    .describe(
      "Whether the cache starts with entries for its clients' most popular keys, up to `capacity`. Each entry starts with a random age between 0 and `ttl`. After a restart or a `purge`, the cache is empty.",
    ),
  ttl: positiveDuration
    .optional()
    .describe(
      "Time to live of an entry, after which it is fetched again. Default: none, so entries remain until they are evicted or invalidated.",
    ),
  slidingTtl: z
    .boolean()
    .optional()
    .describe("Whether a hit restarts the entry's `ttl`, which makes it a time to idle. Default: false."),
  ttlJitter: probability
    .prefault("0%")
    .describe(
      "Maximum fraction by which each entry's `ttl` is randomly shortened, to prevent synchronized expiration.",
    ),
  negativeTtl: duration
    .optional()
    .describe(
      "Time to live of an entry for a missing key (negative caching). `0s` disables negative caching. Default: `ttl`.",
    ),
  writePolicy: z
    .enum(WRITE_POLICIES)
    .default("invalidate")
    .describe(
      "Handling of writes. `invalidate` writes to the store and then deletes the entry (cache-aside). `write-through` writes to the store and then updates the entry. `write-behind` acknowledges immediately and writes to the store every `flushInterval`. `write-around` writes to the store and leaves the entry unchanged.",
    ),
  flushInterval: positiveDuration
    .optional()
    .describe("Interval between flushes to the store with `writePolicy: write-behind`. Default: 100ms."),
  singleFlight: z
    .boolean()
    .default(false)
    .describe(
      "Whether misses for a key that is already being fetched wait for that fetch (request coalescing).",
    ),
  leases: z
    .boolean()
    .default(false)
    .describe(
      "Whether to avoid caching a fetched value, which may be stale, if its key was written during the fetch. Also coalesces fetches, as `singleFlight` does.",
    ),
  staleWhileRevalidate: duration
    .prefault("0s")
    .describe(
      "Time after `ttl` for which the stale value is still served while a new one is fetched in the background.",
    ),
  refreshAhead: probability
    .refine(
      (fraction) => fraction > 0 && fraction < 1,
      "expected a fraction of `ttl` greater than 0 and less than 1",
    )
    .optional()
    .describe("Fraction of `ttl` after which a hit refreshes the entry in the background before it expires."),
  serviceTime: distribution.optional().describe("Time that the cache spends on a request. Default: none."),
  policy: callPolicy
    .optional()
    .describe(
      "Call policy for the backing system, such as timeouts and retries. Has the same keys as a service's `policy`.",
    ),
}) satisfies z.ZodType<CacheOptions>;

export function cacheCalls({ calls, policy }: CacheOptions): readonly SystemCall[] {
  return [{ at: ["calls"], system: calls, retriesByDefault: true, policy, policyAt: ["policy"] }];
}

/** Validates combinations of options. */
export function cacheProblems(options: CacheOptions): readonly OptionProblem[] {
  const { ttl, slidingTtl, ttlJitter, staleWhileRevalidate, refreshAhead, writePolicy, leases } = options;
  const problems: OptionProblem[] = (
    [
      ["slidingTtl", slidingTtl === true],
      ["ttlJitter", ttlJitter > 0],
      ["staleWhileRevalidate", staleWhileRevalidate > 0],
      ["refreshAhead", refreshAhead !== undefined],
    ] as const
  )
    .filter(([, isGiven]) => isGiven && ttl === undefined)
    .map(([option]) => ({
      option,
      problem: `${option} has no effect without \`ttl\`: no value ever expires`,
      found: option,
      accepted: ["ttl: 60s"],
    }));
  if (leases && writePolicy === "write-behind")
    problems.push({
      option: "leases",
      problem:
        "`leases` has no effect with `writePolicy: write-behind`: the cache always has the newest value, so there is no race to prevent",
      found: "true",
      accepted: ["leases: false"],
    });
  return problems;
}

export function ineffectiveCacheOptions(
  { writePolicy, leases, linked }: CacheOptions,
  { hasReads, hasWrites }: Usage,
): Ineffective {
  const noReads = !hasReads && "no reads arrive";
  const noWrites = !hasWrites && "no writes arrive";
  const staysEmpty =
    (!hasWrites || writePolicy === "invalidate" || writePolicy === "write-around") && noReads;
  return {
    ...Object.fromEntries(["ttl", "negativeTtl", "leases"].map((option) => [option, noReads])),
    warm:
      (noReads && NEVER_APPLIES + noReads) ||
      (linked?.cached?.initial.length === 0 && "no client reads a key that exists at the start"),
    capacity: staysEmpty,
    singleFlight: noReads || (leases && "`leases` already coalesces fetches"),
    writePolicy: noWrites || staysEmpty,
    flushInterval:
      (writePolicy !== "write-behind" && "it applies only to `writePolicy: write-behind`") || noWrites,
  };
}

export function cacheDemand(
  { calls, serviceTime, writePolicy }: CacheOptions,
  request: RequestClass,
  context: DemandContext,
): Demand {
  const own =
    serviceTime === undefined ? NO_DEMAND : inSequence([context.delay(serviceTime), context.event()]);
  // A write-behind cache can merge writes to the same key.
  const isDeferred = request.f === "write" && writePolicy === "write-behind";
  if ((request.f === "read" || isDeferred) && context.isBestCase) return own;
  const call = context.call(calls, request);
  return inSequence([own, isDeferred ? inBackground(call) : call]);
}
