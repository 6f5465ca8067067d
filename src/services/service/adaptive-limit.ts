import * as z from "zod";
import { positiveDuration, wholeNumber } from "../../runtime/index.ts";

/**
 * An adaptive concurrency limit, driven by request latency. There are two algorithms:
 *
 * - `aimd` subtracts 10% after a request that fails or takes longer than `latencyThresholdUs`, and adds 1 after any
 *   other request.
 * - `gradient` shrinks the limit when latency exceeds its recent average.
 *
 * Neither grows the limit while less than half of it is in use.
 *
 * Source: Netflix, concurrency-limits, `AIMDLimit` and `Gradient2Limit` with their defaults; background in "Performance
 * Under Load" (2018).
 */
export interface AdaptiveLimitPolicy {
  readonly algorithm: "aimd" | "gradient";
  readonly initialLimit: number;
  readonly minLimit: number;
  readonly maxLimit: number;
  readonly latencyThresholdUs: number;
}

export interface AdaptiveLimit {
  /** The current limit, which may be fractional. */
  size: number;
  /**
   * `averageLatencyUs` is the exponential moving average of latency, in microseconds. `sampleCount` stops increasing
   * after the warm-up.
   */
  averageLatencyUs: number;
  sampleCount: number;
  /** Which of `minLimit`, `maxLimit` and `latencyThreshold` have affected `size`. */
  readonly triggered: Partial<Record<"least" | "most" | "timeout", true>>;
}

const algorithmName = z.enum(["aimd", "gradient"]);

const fields = z.strictObject({
  algorithm: algorithmName.describe(
    "Limit algorithm. `aimd` increases the limit by 1 after each timely request and decreases it by 10% after one that is slow or has a failed call. `gradient` decreases the limit when latency exceeds its recent average. Both increase it only while at least half of it is in use, and ignore requests dropped from the queue.",
  ),
  initialLimit: wholeNumber(1).prefault(20).describe("Initial limit on requests in flight."),
  minLimit: wholeNumber(1).prefault(20).describe("Lower bound of the limit."),
  maxLimit: wholeNumber(1).prefault(200).describe("Upper bound of the limit."),
  latencyThreshold: positiveDuration
    .prefault("5s")
    .describe("Latency above which `aimd` treats a request as slow and decreases the limit."),
});

/** An algorithm name, or the full set of options. */
export const adaptiveLimitSchema = z
  .union([algorithmName.transform((algorithm) => fields.parse({ algorithm })), fields])
  .transform(({ latencyThreshold, ...limits }, context): AdaptiveLimitPolicy => {
    if (limits.initialLimit < limits.minLimit || limits.initialLimit > limits.maxLimit)
      context.addIssue({
        code: "custom",
        message: `\`initialLimit\` (${limits.initialLimit}) must be between \`minLimit\` (${limits.minLimit}) and \`maxLimit\` (${limits.maxLimit})`,
        path: ["initialLimit"],
      });
    return { ...limits, latencyThresholdUs: latencyThreshold };
  });

/**
 * The number of initial samples that use a plain mean, and the window of the exponential moving average that follows.
 */
const WARM_UP_SAMPLES = 10;
const AVERAGE_WINDOW = 600;

export function createAdaptiveLimit({ initialLimit }: AdaptiveLimitPolicy): AdaptiveLimit {
  return { size: initialLimit, averageLatencyUs: 0, sampleCount: 0, triggered: {} };
}

/** Updates the limit when a request completes, given its latency and the number of requests in flight. */
export function updateAdaptiveLimit(
  limit: AdaptiveLimit,
  policy: AdaptiveLimitPolicy,
  latencyUs: number,
  inFlight: number,
  hasFailed: boolean,
): void {
  const size =
    policy.algorithm === "aimd"
      ? aimdLimit(limit, policy, latencyUs, inFlight, hasFailed)
      : gradientLimit(limit, Math.max(1, latencyUs), inFlight);
  if (size < policy.minLimit) limit.triggered.least = true;
  if (size > policy.maxLimit) limit.triggered.most = true;
  if (latencyUs > policy.latencyThresholdUs) limit.triggered.timeout = true;
  limit.size = Math.max(policy.minLimit, Math.min(policy.maxLimit, size));
}

function aimdLimit(
  { size }: AdaptiveLimit,
  { latencyThresholdUs }: AdaptiveLimitPolicy,
  latencyUs: number,
  inFlight: number,
  hasFailed: boolean,
): number {
  if (hasFailed || latencyUs > latencyThresholdUs) return Math.floor(size * 0.9);
  return inFlight * 2 >= size ? size + 1 : size;
}

function gradientLimit(limit: AdaptiveLimit, latencyUs: number, inFlight: number): number {
  const averageUs = updateAverageLatency(limit, latencyUs);
  // After an overload, the moving average of latency stays high long after latency has recovered. Make it fall faster
  // while it is more than twice the latest sample.
  if (averageUs > 2 * latencyUs) limit.averageLatencyUs *= 0.95;
  if (inFlight < limit.size / 2) return limit.size;
  const gradient = Math.max(0.5, Math.min(1, (1.5 * averageUs) / latencyUs));
  const QUEUE_HEADROOM = 4;
  return limit.size * 0.8 + (limit.size * gradient + QUEUE_HEADROOM) * 0.2;
}

function updateAverageLatency(limit: AdaptiveLimit, latencyUs: number): number {
  if (limit.sampleCount <= WARM_UP_SAMPLES) limit.sampleCount++;
  const alpha = limit.sampleCount <= WARM_UP_SAMPLES ? 1 / limit.sampleCount : 2 / (AVERAGE_WINDOW + 1);
  limit.averageLatencyUs += (latencyUs - limit.averageLatencyUs) * alpha;
  return limit.averageLatencyUs;
}
