/** A retry budget. Retries cost tokens and successes earn them, which limits load amplification during an outage. */
export interface BudgetPolicy {
  /** The initial and maximum number of tokens. */
  readonly maxTokens: number;
  /** The cost of a retry, and of a retry after a `throttled` response. */
  readonly retryCost: number;
  readonly throttledRetryCost: number;
  /** The cost of each failure, whether or not it is retried. */
  readonly failureCost: number;
  /** The tokens earned by each success. */
  readonly successCredit: number;
  /** Whether a successful retry refunds its cost instead of earning `successCredit`. */
  readonly refund: boolean;
  /** Retries are allowed only while the balance exceeds this fraction of `maxTokens`. */
  readonly threshold: number;
}

export interface Budget {
  tokens: number;
}

export function recordFailure(budget: Budget, { failureCost }: BudgetPolicy): void {
  budget.tokens = Math.max(0, budget.tokens - failureCost);
}

/** Credits a success. `lastRetryCost` is the cost of the call's last retry, or 0 if it had none. */
export function recordSuccess(budget: Budget, policy: BudgetPolicy, lastRetryCost: number): void {
  const credit = policy.refund && lastRetryCost > 0 ? lastRetryCost : policy.successCredit;
  budget.tokens = Math.min(policy.maxTokens, budget.tokens + credit);
}

/** Deducts the cost of a retry. Returns false if the balance is too low. */
export function tryChargeRetry(budget: Budget, policy: BudgetPolicy, wasThrottled: boolean): boolean {
  const cost = retryCostOf(policy, wasThrottled);
  if (budget.tokens < cost || (policy.threshold > 0 && budget.tokens <= policy.threshold * policy.maxTokens))
    return false;
  budget.tokens -= cost;
  return true;
}

export function retryCostOf({ retryCost, throttledRetryCost }: BudgetPolicy, wasThrottled: boolean): number {
  return wasThrottled ? throttledRetryCost : retryCost;
}
