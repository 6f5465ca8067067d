import * as z from "zod";
import { positiveDuration, wholeNumber } from "../../runtime/index.ts";

/**
 * An adaptive concurrency limit, driven by request latency.
 *
 * `aimd` adds 1 after each timely request and subtracts 10% after a slow or failed one. `gradient` shrinks the limit
 * when latency exceeds its recent average. Neither grows while less than half of the limit is in use.
 *
 * Source: Netflix, concurrency-limits, `AIMDLimit` and `Gradient2Limit` with their defaults; background in "Performance
 * Under Load" (2018).
 */
export interface AdaptiveRoom {
  readonly algorithm: "aimd" | "gradient";
  readonly initialLimit: number;
  readonly minLimit: number;
  readonly maxLimit: number;
  readonly latencyThresholdUs: number;
}

export interface RoomNow {
  /** The current limit, which may be fractional. */
  size: number;
  /**
   * The exponential moving average of latency, in microseconds, and the sample count, which stops increasing after the
   * warm-up.
   */
  usualUs: number;
  seen: number;
  /** The settings that have affected `size`. */
  readonly triggered: Partial<Record<"least" | "most" | "timeout", true>>;
}

const rule = z.enum(["aimd", "gradient"]);

const fields = z.strictObject({
  algorithm: rule.describe(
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
export const adaptiveRoom = z
  .union([rule.transform((algorithm) => fields.parse({ algorithm })), fields])
  .transform(({ latencyThreshold, ...room }, context): AdaptiveRoom => {
    if (room.initialLimit < room.minLimit || room.initialLimit > room.maxLimit)
      context.addIssue({
        code: "custom",
        message: `the room cannot begin with ${room.initialLimit}: it has ${room.minLimit} places at least and ${room.maxLimit} at most`,
        path: ["initialLimit"],
      });
    return { ...room, latencyThresholdUs: latencyThreshold };
  });

/**
 * The number of initial samples that use a plain mean, and the window of the exponential moving average that follows.
 */
const FIRST = 10;
const LAST = 600;

export function createRoom({ initialLimit }: AdaptiveRoom): RoomNow {
  return { size: initialLimit, usualUs: 0, seen: 0, triggered: {} };
}

/** Updates the limit when a request completes, given its latency and the number of requests in flight. */
export function adaptRoom(
  room: RoomNow,
  policy: AdaptiveRoom,
  spentUs: number,
  inside: number,
  hasFailed: boolean,
): void {
  const size =
    policy.algorithm === "aimd"
      ? sizeByTimeout(room, policy, spentUs, inside, hasFailed)
      : sizeByGradient(room, Math.max(1, spentUs), inside);
  if (size < policy.minLimit) room.triggered.least = true;
  if (size > policy.maxLimit) room.triggered.most = true;
  if (spentUs > policy.latencyThresholdUs) room.triggered.timeout = true;
  room.size = Math.max(policy.minLimit, Math.min(policy.maxLimit, size));
}

function sizeByTimeout(
  { size }: RoomNow,
  { latencyThresholdUs }: AdaptiveRoom,
  spentUs: number,
  inside: number,
  hasFailed: boolean,
): number {
  if (hasFailed || spentUs > latencyThresholdUs) return Math.floor(size * 0.9);
  return inside * 2 >= size ? size + 1 : size;
}

function sizeByGradient(room: RoomNow, spentUs: number, inside: number): number {
  const usualUs = usualWith(room, spentUs);
  // Speed up the average's decay, which would otherwise be slow after an overload.
  if (usualUs > 2 * spentUs) room.usualUs *= 0.95;
  if (inside < room.size / 2) return room.size;
  const gradient = Math.max(0.5, Math.min(1, (1.5 * usualUs) / spentUs));
  const QUEUE = 4;
  return room.size * 0.8 + (room.size * gradient + QUEUE) * 0.2;
}

function usualWith(room: RoomNow, spentUs: number): number {
  if (room.seen <= FIRST) room.seen++;
  const share = room.seen <= FIRST ? 1 / room.seen : 2 / (LAST + 1);
  room.usualUs += (spentUs - room.usualUs) * share;
  return room.usualUs;
}
