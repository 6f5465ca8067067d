/**
 * Counts the failed requests and discarded messages in an experiment's runs.
 *
 * The `threshold` and `optimize` commands recommend parameter values that meet a user's condition, such as a latency
 * limit. Those values may meet the condition while the system loses work, so these counts are reported with the
 * recommendation.
 */
import { pluralize, formatPercent } from "../base/index.ts";
import type { SweepRow } from "./sweep/sweep.ts";

/**
 * Request counts, summed over all runs that a search made with the same parameter values. Excludes requests that were
 * in flight at the end of a run.
 */
export interface RequestCounts {
  readonly completed: number;
  readonly failed: number;
  /**
   * The messages or writes that were accepted and then lost, with one entry per system. Absent if there are none. The
   * same message can count in several systems.
   */
  readonly losses?: readonly Loss[];
}

/**
 * Items that one system accepted and then lost: the messages of a queue or stream, or the writes of a write-behind
 * cache.
 */
interface Loss {
  readonly system: string;
  readonly kind: "message" | "write";
  /** How the messages were lost: "dropped", "lost" or "dead-lettered". */
  readonly outcomes: readonly string[];
  readonly count: number;
  readonly isLowerBound: boolean;
}

/** Failed requests are reported only if they exceed this fraction of the completed requests. */
const MIN_REPORTED_FRACTION = 0.01;

/** Returns `counts` plus the requests and losses in one run's result. */
export function addRequests(
  counts: RequestCounts | undefined,
  { requests, discards = [] }: Pick<SweepRow, "requests" | "discards">,
): RequestCounts {
  const { succeeded = 0, failed = 0 } = requests ?? {};
  const losses = new Map(counts?.losses?.map((loss) => [loss.system, loss]));
  for (const { name, discarded, outcomes, unflushed, consumerGroups } of discards)
    losses.set(name, {
      system: name,
      kind: unflushed > 0 ? "write" : "message",
      outcomes: Array.from(new Set([...(losses.get(name)?.outcomes ?? []), ...Object.keys(outcomes)])).sort(),
      count: (losses.get(name)?.count ?? 0) + discarded + unflushed,
      // The number of lost items is only a lower bound in two cases:
      // - For a write-behind cache, only the latest write of each key is counted.
      // - For a stream with several consumer groups, only the group that lost the most messages is counted.
      isLowerBound: unflushed > 0 || consumerGroups > 1,
    });
  return {
    completed: (counts?.completed ?? 0) + succeeded + failed,
    failed: (counts?.failed ?? 0) + failed,
    ...(losses.size > 0 && { losses: Array.from(losses.values()) }),
  };
}

/**
 * Returns a sentence about failed requests and lost messages or writes, such as "With load = 500/s, 3% of the completed
 * requests failed or timed out." Returns undefined if few requests failed and nothing was lost.
 *
 * @param setting - The text that follows "With", such as `load = 500/s`.
 */
export function formatFailedRequests(setting: string, counts: RequestCounts | undefined): string | undefined {
  if (counts === undefined) return undefined;
  const { completed, failed } = counts;
  const findings: string[] = [];
  if (failed > MIN_REPORTED_FRACTION * completed)
    findings.push(`${formatPercent(failed / completed, 1)} of the completed requests failed or timed out`);
  const losses = formatLosses(counts);
  if (losses !== undefined) findings.push(losses);
  return findings.length === 0 ? undefined : `With ${setting}, ${findings.join(", and ")}.`;
}

/**
 * Returns a clause about lost messages or writes, or undefined if there are none. It gives counts, not a percentage of
 * the requests, because one request can send any number of messages.
 */
export function formatLosses({ completed, losses }: RequestCounts): string | undefined {
  return (
    losses &&
    `${losses.map(formatLoss).join(" and ")} in runs that completed ${pluralize(completed, "request")} in total`
  );
}

function formatLoss({ system, kind, outcomes, count, isLowerBound }: Loss): string {
  const verb = kind === "write" ? "lost" : outcomes.join(" or ");
  return `"${system}" ${verb} ${isLowerBound ? "at least " : ""}${pluralize(count, kind)}`;
}
