import * as z from "zod";
import { positiveDuration, wholeNumber } from "../../runtime/index.ts";

/**
 * A bound on the requests inside that follows from the time that they spend there.
 *
 * `aimd`: one more after each request that was in time, a tenth less after one that was not. `gradient`: the bound shrinks when requests
 * take longer than they have lately. Neither grows while less than half of it is used.
 *
 * Source: Netflix, concurrency-limits, `AIMDLimit` and `Gradient2Limit` with their defaults; background in "Performance Under Load" (2018).
 */
export interface AdaptiveRoom {
  readonly algorithm: "aimd" | "gradient";
  readonly initialLimit: number;
  readonly minLimit: number;
  readonly maxLimit: number;
  readonly latencyThresholdUs: number;
}

export interface RoomNow {
  /** The bound, with a fraction. */
  size: number;
  /** Mean time inside over the last requests, µs, each counting less than the next; and their number as far as it matters. */
  usualUs: number;
  seen: number;
  /** The settings that have affected `size`. */
  readonly triggered: Partial<Record<"least" | "most" | "timeout", true>>;
}

const rule = z.enum(["aimd", "gradient"]);

const fields = z.strictObject({
  algorithm: rule.describe(
    "`aimd`: the limit increases by 1 after each timely request, and decreases by 10% after one that is late or has a failed call. `gradient`: the limit decreases when latency exceeds its recent average. Both grow only while at least half of the limit is in use, and ignore requests that were dropped from the queue",
  ),
  initialLimit: wholeNumber(1).prefault(20).describe("requests that may be inside at first"),
  minLimit: wholeNumber(1).prefault(20).describe("never fewer"),
  maxLimit: wholeNumber(1).prefault(200).describe("never more"),
  latencyThreshold: positiveDuration
    .prefault("5s")
    .describe("by aimd: a request that spends longer inside was not in time"),
});

/** `aimd`, `gradient`, or all knobs. */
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

/** Requests at the beginning whose plain mean is the usual time, and the length of the average that follows. */
const FIRST = 10;
const LAST = 600;

export function createRoom({ initialLimit }: AdaptiveRoom): RoomNow {
  return { size: initialLimit, usualUs: 0, seen: 0, triggered: {} };
}

/** A request has left after `spentUs`; it was one of `inside`. */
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
  // After an overload the average would take long to come down by itself.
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
