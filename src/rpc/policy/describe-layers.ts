import { pluralize } from "../../base/index.ts";
import type { RpcClient } from "../rpc-client.ts";
import { describeBreaker } from "./breaker.ts";

/** Returns table rows that describe the state and counters of a caller's policy. */
export function describeLayers(
  { options: { policy }, layers }: RpcClient,
  nowUs: number,
): [string, string][] {
  if (policy === undefined || layers === undefined) return [];
  const { counts, breaker, budget, inFlight, waiting } = layers;
  const rejectingLayers = (
    ["circuitBreaker", "rateLimit", "bulkhead", "adaptiveThrottling", "retryBudget"] as const
  ).filter((layer) => policy[layer] !== undefined);
  const rows: [string, string][] = [
    ["sent", pluralize(counts.attempts, "request")],
    ["retries scheduled", String(counts.retries)],
    ["hedges started", String(counts.hedges)],
    ["timed out", String(counts.timeouts)],
  ];
  if (breaker !== undefined)
    rows.push(["circuit breaker", describeBreaker(breaker, policy.circuitBreaker!, nowUs)]);
  if (policy.retryBudget !== undefined)
    rows.push(["retry budget", `${budget.tokens} of ${policy.retryBudget.maxTokens}`]);
  if (policy.bulkhead !== undefined)
    rows.push(["in the bulkhead", `${inFlight} in flight, ${waiting} queued`]);
  if (rejectingLayers.length > 0)
    rows.push(["rejected by", rejectingLayers.map((layer) => `${layer} ${counts[layer]}`).join(", ")]);
  return rows;
}
