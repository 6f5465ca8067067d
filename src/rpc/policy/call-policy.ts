import type { BreakerPolicy } from "./breaker.ts";
import type { BudgetPolicy } from "./budget.ts";
import type { LimitPolicy } from "./limit.ts";
import type { RetryPolicy } from "./retry.ts";
import type { ThrottlePolicy } from "./throttle.ts";

/**
 * The resilience of a call: everything that a caller does besides sending one request and waiting. Plain data, complete: what a
 * document leaves out has been filled in. A layer that is undefined does nothing.
 */
export interface CallPolicy {
  /** Time-out of one attempt, µs; Infinity without. */
  readonly timeoutUs: number;
  /** Factors of the time-out by attempt; the last one holds from there on. */
  readonly grows: readonly number[];
  /** For all attempts of a call together, µs; Infinity without. */
  readonly deadlineUs: number;
  /** A server is told when its answer is no longer waited for. */
  readonly cancels: boolean;
  /** Requests say for how long their answer is waited for. */
  readonly propagates: boolean;
  readonly retry: RetryPolicy | undefined;
  readonly budget: BudgetPolicy | undefined;
  readonly hedge: HedgePolicy | undefined;
  readonly throttle: ThrottlePolicy | undefined;
  readonly breaker: BreakerPolicy | undefined;
  readonly limit: LimitPolicy | undefined;
  readonly room: RoomPolicy | undefined;
  /** The layers that a call passes once, whatever its retries, the outermost first. */
  readonly outside: readonly Gate[];
  /** The layers that each attempt passes. */
  readonly inside: readonly Gate[];
  /** The time-out of an attempt runs while it waits for room. */
  readonly timesQueue: boolean;
}

/** Further copies of a request that is slow to be answered; the first answer counts. */
export interface HedgePolicy {
  readonly afterUs: number;
  /** The first one included. */
  readonly attempts: number;
  /** A failure sends the next copy at once. */
  readonly atFailure: boolean;
}

/** A bulkhead: calls under way at most, and those that wait for one to end. */
export interface RoomPolicy {
  readonly calls: number;
  readonly queue: number;
  /** The longest time in the queue, µs. */
  readonly waitUs: number;
}

/** Layers from the outermost to the innermost, unless a policy has an `order` of its own. */
export const LAYERS = [
  "deadline",
  "retry",
  "hedge",
  "throttle",
  "breaker",
  "limit",
  "room",
  "timeout",
] as const;
export type Layer = (typeof LAYERS)[number];

/** A layer that can refuse. */
export type Gate = Extract<Layer, "throttle" | "breaker" | "limit" | "room">;

/** Whether the policy limits the duration of an attempt or of the whole call. */
export function hasTimeout({ timeoutUs, deadlineUs }: CallPolicy): boolean {
  return timeoutUs < Infinity || deadlineUs < Infinity;
}
