import { counted } from "../../base/index.ts";
import type { Caller } from "../caller.ts";
import { describeBreaker } from "./breaker.ts";

/** Returns table rows that describe the state and counters of a caller's policy. */
export function describeLayers({ options: { policy }, layers }: Caller, nowUs: number): [string, string][] {
  if (policy === undefined || layers === undefined) return [];
  const { counts, breaker, budget, inside, waiting } = layers;
  const refusals = (
    ["circuitBreaker", "rateLimit", "bulkhead", "adaptiveThrottling", "retryBudget"] as const
  ).filter((layer) => policy[layer] !== undefined);
  const rows: [string, string][] = [
    ["sent", counted(counts.attempts, "request")],
    ["retries scheduled", String(counts.retries)],
    ["hedges started", String(counts.hedges)],
    ["timed out", String(counts.timeouts)],
  ];
  if (breaker !== undefined)
    rows.push(["circuit breaker", describeBreaker(breaker, policy.circuitBreaker!, nowUs)]);
  if (policy.retryBudget !== undefined)
    rows.push(["retry budget", `${budget.tokens} of ${policy.retryBudget.maxTokens}`]);
  if (policy.bulkhead !== undefined) rows.push(["in the bulkhead", `${inside}, and ${waiting} waiting`]);
  if (refusals.length > 0)
    rows.push(["rejected by", refusals.map((layer) => `${layer} ${counts[layer]}`).join(", ")]);
  return rows;
}
