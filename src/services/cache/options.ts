import * as z from "zod";
import { callPolicy, type CallPolicy } from "../../rpc/index.ts";
import {
  distribution,
  duration,
  positiveDuration,
  probability,
  wholeNumber,
  type Distribution,
  type Ineffective,
  type OptionProblem,
  type SystemCall,
  type Usage,
} from "../../runtime/index.ts";
import { POLICY_NAMES, type PolicyName } from "./policies.ts";

export const WRITES = ["invalidate", "write-through", "write-behind", "write-around"] as const;

/** A cache before another system. Times in µs. */
export interface CacheOptions {
  readonly calls: string;
  readonly capacity: number;
  readonly eviction: PolicyName;
  readonly ttl?: number | undefined;
  readonly slidingTtl?: boolean | undefined;
  readonly ttlJitter: number;
  readonly negativeTtl?: number | undefined;
  readonly writePolicy: (typeof WRITES)[number];
  readonly flushInterval?: number | undefined;
  readonly singleFlight: boolean;
  readonly leases: boolean;
  readonly staleWhileRevalidate: number;
  readonly refreshAhead?: number | undefined;
  readonly serviceTime?: Distribution | undefined;
  readonly policy?: CallPolicy | undefined;
}

export const cacheOptions = z.strictObject({
  calls: z
    .string()
    .min(1)
    .describe(
      "the system whose answers it keeps, by its key under `services`: a store, a service, or another cache",
    ),
  capacity: wholeNumber(1, 100_000_000).prefault(10_000).describe("keys that it has room for"),
  eviction: z.enum(POLICY_NAMES).default("lru").describe("the key that has to go when there is no room"),
  ttl: positiveDuration
    .optional()
    .describe(
      "time to live: what is older is asked for again. Entries stay until they are evicted or deleted unless given",
    ),
  slidingTtl: z
    .boolean()
    .optional()
    .describe(
      "a hit begins the entry's `ttl` anew, which is then its longest time without a request: time to idle",
    ),
  ttlJitter: probability
    .prefault("0%")
    .describe("each entry lives up to this share shorter than `ttl`, so that not all end at once"),
  negativeTtl: duration
    .optional()
    .describe(
      "negative caching: time for which it remembers that a key holds nothing; as `ttl` unless given, 0s never",
    ),
  writePolicy: z
    .enum(WRITES)
    .default("invalidate")
    .describe(
      "a write goes to the store, and then the entry is deleted (cache aside) or updated (write through); behind: it is answered at once and goes to the store after `delay`; around: the entry stays as it is",
    ),
  flushInterval: positiveDuration
    .optional()
    .describe("with `writes: behind`: time between two rounds of writes to the store; 100ms unless given"),
  singleFlight: z
    .boolean()
    .default(false)
    .describe("requests for a key that is already being fetched wait for that answer"),
  leases: z
    .boolean()
    .default(false)
    .describe(
      "an answer that was fetched while its key was written is not kept: it may be the old value. One request at a time fetches a key, as with `singleFlight`",
    ),
  staleWhileRevalidate: duration
    .prefault("0s")
    .describe(
      "stale while revalidating: for so long after its `ttl` an old value is answered while the new one is fetched",
    ),
  refreshAhead: probability
    .refine((share) => share > 0 && share < 1, "a share of `ttl` between 0 and 1")
    .optional()
    .describe(
      "refresh ahead: a value that is asked for after this share of its `ttl` is fetched anew before it ends",
    ),
  serviceTime: distribution.optional().describe("time that the cache spends on a request; none unless given"),
  policy: callPolicy
    .optional()
    .describe("time-outs, retries and the rest of its calls, as the `policy` of a service"),
}) satisfies z.ZodType<CacheOptions>;

export function cacheCalls({ calls, policy }: CacheOptions): readonly SystemCall[] {
  return [{ at: ["calls"], system: calls, policy, policyAt: ["policy"] }];
}

/** Settings that have no effect beside others: somebody meant something else. */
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
        "a cache that writes behind has the newest value itself: there is no race for a lease to close",
      found: "true",
      accepted: ["leases: false"],
    });
  return problems;
}

export function ineffectiveCacheOptions(
  { writePolicy, leases }: CacheOptions,
  { hasReads, hasWrites }: Usage,
): Ineffective {
  const noReads = !hasReads && "no reads arrive";
  const noWrites = !hasWrites && "no writes arrive";
  const staysEmpty =
    (!hasWrites || writePolicy === "invalidate" || writePolicy === "write-around") && noReads;
  return {
    ...Object.fromEntries(["ttl", "negativeTtl", "leases"].map((option) => [option, noReads])),
    capacity: staysEmpty,
    singleFlight: noReads || (leases && "`leases` already coalesces fetches"),
    writePolicy: noWrites || staysEmpty,
    flushInterval:
      (writePolicy !== "write-behind" && "it applies only to `writePolicy: write-behind`") || noWrites,
  };
}
