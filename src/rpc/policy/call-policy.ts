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
  readonly timeoutMultipliers: readonly number[];
  /** For all attempts of a call together, µs; Infinity without. */
  readonly deadlineUs: number;
  /** A server is told when its answer is no longer waited for. */
  readonly propagateCancellation: boolean;
  /** Requests say for how long their answer is waited for. */
  readonly propagateDeadline: boolean;
  readonly retry: RetryPolicy | undefined;
  readonly retryBudget: BudgetPolicy | undefined;
  readonly hedging: HedgePolicy | undefined;
  readonly adaptiveThrottling: ThrottlePolicy | undefined;
  readonly circuitBreaker: BreakerPolicy | undefined;
  readonly rateLimit: LimitPolicy | undefined;
  readonly bulkhead: RoomPolicy | undefined;
  /** The layers that a call passes once, whatever its retries, the outermost first. */
  readonly outside: readonly Gate[];
  /** The layers that each attempt passes. */
  readonly inside: readonly Gate[];
  /** The time-out of an attempt runs while it waits for room. */
  readonly timesQueue: boolean;
}

/** Further copies of a request that is slow to be answered; the first answer counts. */
export interface HedgePolicy {
  readonly delayUs: number;
  /** The first one included. */
  readonly maxAttempts: number;
  /** A failure sends the next copy at once. */
  readonly onFailure: boolean;
}

/** A bulkhead: calls under way at most, and those that wait for one to end. */
export interface RoomPolicy {
  readonly maxConcurrent: number;
  readonly queueSize: number;
  /** The longest time in the queue, µs. */
  readonly queueTimeoutUs: number;
}

/** Layers from the outermost to the innermost, unless a policy has an `order` of its own. */
export const LAYERS = [
  "deadline",
  "retry",
  "hedging",
  "adaptiveThrottling",
  "circuitBreaker",
  "rateLimit",
  "bulkhead",
  "timeout",
] as const;
export type Layer = (typeof LAYERS)[number];

/** A layer that can refuse. */
export type Gate = Extract<Layer, "adaptiveThrottling" | "circuitBreaker" | "rateLimit" | "bulkhead">;

/** Whether the policy limits the duration of an attempt or of the whole call. */
export function hasTimeout({ timeoutUs, deadlineUs }: CallPolicy): boolean {
  return timeoutUs < Infinity || deadlineUs < Infinity;
}
