/** A retry budget: retries cost tokens, successes earn them, so that an outage is not met with a multiple of its load. */
export interface BudgetPolicy {
  /** At the start, and at most. */
  readonly maxTokens: number;
  /** Price of a retry, and of one after a server said `throttled`. */
  readonly retryCost: number;
  readonly throttledRetryCost: number;
  /** Price of each failure, retried or not. */
  readonly failureCost: number;
  /** Gain from each success. */
  readonly successCredit: number;
  /** A success after retries gives back what the last of them cost, in place of `success`. */
  readonly refund: boolean;
  /** Retries are sent only while more than this share of the tokens is there. */
  readonly threshold: number;
}

export interface Budget {
  tokens: number;
}

export function tellFailure(budget: Budget, { failureCost }: BudgetPolicy): void {
  budget.tokens = Math.max(0, budget.tokens - failureCost);
}

/** `lastPrice`: what the call's last retry cost, 0 without one. */
export function tellSuccess(budget: Budget, policy: BudgetPolicy, lastPrice: number): void {
  const gain = policy.refund && lastPrice > 0 ? lastPrice : policy.successCredit;
  budget.tokens = Math.min(policy.maxTokens, budget.tokens + gain);
}

/** Pays for a retry. False when there is not enough. */
export function payRetry(budget: Budget, policy: BudgetPolicy, wasThrottled: boolean): boolean {
  const price = priceOf(policy, wasThrottled);
  if (budget.tokens < price || (policy.threshold > 0 && budget.tokens <= policy.threshold * policy.maxTokens))
    return false;
  budget.tokens -= price;
  return true;
}

export function priceOf({ retryCost, throttledRetryCost }: BudgetPolicy, wasThrottled: boolean): number {
  return wasThrottled ? throttledRetryCost : retryCost;
}
