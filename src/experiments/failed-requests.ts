/**
 * Counts the failed requests and discarded messages in an experiment's runs. A search condition may ignore both, so
 * they are reported alongside the setting that the search recommends.
 */
import { pluralize, formatPercent } from "../base/index.ts";
import type { SweepRow } from "./sweep/sweep.ts";

/** Request counts over all runs at one setting, excluding requests in flight at the end. */
export interface RequestCounts {
  readonly completed: number;
  readonly failed: number;
  /** Absent if no system lost anything. The same message can count in several systems. */
  readonly losses?: readonly Loss[];
}

/**
 * Items that one system accepted and then lost: the messages of a queue or stream, or the writes of a write-behind
 * cache.
 */
interface Loss {
  readonly system: string;
  readonly kind: "message" | "write";
  /** The outcomes of the lost items, such as "dropped". */
  readonly outcomes: readonly string[];
  readonly count: number;
  readonly isLowerBound: boolean;
}

/** Failed requests are reported only if they exceed this fraction of the completed requests. */
const MIN_REPORTED_FRACTION = 0.01;

/** Returns the counts with the requests of `row` added. */
export function addRequests(
  counts: RequestCounts | undefined,
  { requests, discards = [] }: SweepRow,
): RequestCounts {
  const { succeeded = 0, failed = 0 } = requests ?? {};
  const losses = new Map(counts?.losses?.map((loss) => [loss.system, loss]));
  for (const { name, discarded, outcomes, unflushed, consumerGroups } of discards)
    losses.set(name, {
      system: name,
      kind: unflushed > 0 ? "write" : "message",
      outcomes: Array.from(new Set([...(losses.get(name)?.outcomes ?? []), ...Object.keys(outcomes)])).sort(),
      count: (losses.get(name)?.count ?? 0) + discarded + unflushed,
      // The count is a lower bound in two cases: a write-behind cache counts only the latest write of each key, or a
      // stream has several consumer groups.
      isLowerBound: unflushed > 0 || consumerGroups > 1,
    });
  return {
    completed: (counts?.completed ?? 0) + succeeded + failed,
    failed: (counts?.failed ?? 0) + failed,
    ...(losses.size > 0 && { losses: Array.from(losses.values()) }),
  };
}

/**
 * Describes the failed requests and the losses at a setting. Returns undefined if few requests failed and nothing was
 * lost.
 */
export function formatFailedRequests(setting: string, counts: RequestCounts | undefined): string | undefined {
  if (counts === undefined) return undefined;
  const { completed, failed, losses } = counts;
  const findings: string[] = [];
  if (failed > MIN_REPORTED_FRACTION * completed)
    findings.push(`${formatPercent(failed / completed, 1)} of the completed requests failed or timed out`);
  // One request can send any number of messages, so a loss is not a fraction of the requests.
  if (losses !== undefined)
    findings.push(
      `${losses.map(formatLoss).join(" and ")} in runs that completed ${pluralize(completed, "request")} in total`,
    );
  return findings.length === 0 ? undefined : `With ${setting}, ${findings.join(", and ")}.`;
}

function formatLoss({ system, kind, outcomes, count, isLowerBound }: Loss): string {
  const verb = kind === "write" ? "lost" : outcomes.join(" or ");
  return `"${system}" ${verb} ${isLowerBound ? "at least " : ""}${pluralize(count, kind)}`;
}
