import type { BreakerPolicy } from "./breaker.ts";
import type { BudgetPolicy, RetryPolicy } from "./retry.ts";
import type { RateLimitPolicy } from "./limit.ts";
import type { ThrottlePolicy } from "./throttle.ts";

/**
 * The resilience policy of a call, with all presets and defaults resolved. Plain data. An undefined layer is disabled.
 */
export interface CallPolicy {
  /** The timeout of one attempt, in microseconds, or Infinity. */
  readonly timeoutUs: number;
  /** Timeout multipliers by attempt. The last value repeats. */
  readonly timeoutMultipliers: readonly number[];
  /** The timeout of the whole call, in microseconds, or Infinity. */
  readonly deadlineUs: number;
  /** Whether to notify the server when an attempt is abandoned. If undefined, the upstream request decides. */
  readonly propagateCancellation: boolean | undefined;
  /** Whether each request carries its remaining deadline. If undefined, only an upstream deadline is propagated. */
  readonly propagateDeadline: boolean | undefined;
  /** Whether a success completes the call even if its attempt has already timed out. */
  readonly acceptLateResponses: boolean;
  readonly retry: RetryPolicy | undefined;
  readonly retryBudget: BudgetPolicy | undefined;
  readonly hedging: HedgePolicy | undefined;
  readonly adaptiveThrottling: ThrottlePolicy | undefined;
  readonly circuitBreaker: BreakerPolicy | undefined;
  readonly rateLimit: RateLimitPolicy | undefined;
  readonly bulkhead: BulkheadPolicy | undefined;
  /** The layers outside the retry loop, outermost first. A call passes through them once. */
  readonly outerGates: readonly Gate[];
  /** The layers inside the retry loop. Every attempt passes through them. */
  readonly innerGates: readonly Gate[];
  /** Whether an attempt's timeout includes the time queued for the bulkhead. */
  readonly timeoutIncludesQueue: boolean;
}

/** Request hedging: sends additional copies of a slow request and uses the first response. */
export interface HedgePolicy {
  readonly delayUs: number;
  /** The maximum number of copies of a request to send, counting the original and its hedges. */
  readonly maxAttempts: number;
  /** Whether a failed attempt triggers the next hedged request immediately, without waiting for `delayUs`. */
  readonly onFailure: boolean;
}

/** A bulkhead: a limit on concurrent calls, with a bounded queue. */
export interface BulkheadPolicy {
  readonly maxConcurrent: number;
  readonly queueSize: number;
  /** The maximum time in the queue, in microseconds. */
  readonly queueTimeoutUs: number;
}

/**
 * The resilience mechanisms (layers) that wrap a call, in their default order from outermost to innermost. A policy's
 * `order` setting overrides this order.
 */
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

/** A layer that can reject a call. */
export type Gate = Extract<Layer, "adaptiveThrottling" | "circuitBreaker" | "rateLimit" | "bulkhead">;

/** Whether the policy limits the duration of an attempt or of the whole call. */
export function hasTimeout({ timeoutUs, deadlineUs }: CallPolicy): boolean {
  return timeoutUs < Infinity || deadlineUs < Infinity;
}
