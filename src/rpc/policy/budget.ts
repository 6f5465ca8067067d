/** A retry budget: retries cost tokens, successes earn them, so that an outage is not met with a multiple of its load. */
export interface BudgetPolicy {
  /** At the start, and at most. */
  readonly tokens: number;
  /** Price of a retry, and of one after a server said `throttled`. */
  readonly retry: number;
  readonly throttled: number;
  /** Price of each failure, retried or not. */
  readonly failure: number;
  /** Gain from each success. */
  readonly success: number;
  /** A success after retries gives back what the last of them cost, in place of `success`. */
  readonly refund: boolean;
  /** Retries are sent only while more than this share of the tokens is there. */
  readonly above: number;
}

export interface Budget {
  tokens: number;
}

export function tellFailure(budget: Budget, { failure }: BudgetPolicy): void {
  budget.tokens = Math.max(0, budget.tokens - failure);
}

/** `lastPrice`: what the call's last retry cost, 0 without one. */
export function tellSuccess(budget: Budget, policy: BudgetPolicy, lastPrice: number): void {
  const gain = policy.refund && lastPrice > 0 ? lastPrice : policy.success;
  budget.tokens = Math.min(policy.tokens, budget.tokens + gain);
}

/** Pays for a retry. False when there is not enough. */
export function payRetry(budget: Budget, policy: BudgetPolicy, wasThrottled: boolean): boolean {
  const price = priceOf(policy, wasThrottled);
  if (budget.tokens < price || (policy.above > 0 && budget.tokens <= policy.above * policy.tokens))
    return false;
  budget.tokens -= price;
  return true;
}

export function priceOf({ retry, throttled }: BudgetPolicy, wasThrottled: boolean): number {
  return wasThrottled ? throttled : retry;
}
