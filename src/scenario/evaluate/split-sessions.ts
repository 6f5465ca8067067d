import { valueAt } from "../../base/index.ts";
import type { RpcClientOptions } from "../../rpc/index.ts";
import { LEVEL_NAMES } from "../../checkers/index.ts";
import type { CheckResult } from "./checks.ts";
import type { RunView } from "../metrics/metric.ts";
import type { Scenario } from "../scenario.ts";
import { clientGroupsOf } from "../topology/systems.ts";

/** These models order operations by real time, so it does not matter which process issued them. */
const REAL_TIME_LEVELS = ["linearizable", "strict-serializable"];

/**
 * Returns the scripted clients whose operations overlapped in time. A script looks like a single session, but an
 * operation that overlaps another runs as a separate process. A client is returned only if its operation order matters,
 * either to its session token or to a check that passed.
 */
export function findSplitSessions(
  { document }: Scenario,
  { cluster, operations }: RunView,
  checks: readonly CheckResult[],
): string[] {
  const passed = checks.filter(({ verdict }) => verdict === "valid").map(({ name }) => name);
  const scripted = new Set(
    clientGroupsOf(document).flatMap(({ workload }) =>
      ((workload as { script?: readonly { client: string }[] }).script ?? []).map(({ client }) => client),
    ),
  );
  if (scripted.size === 0 || passed.some((name) => REAL_TIME_LEVELS.includes(name))) return [];
  const isChecked = passed.some(
    (name) => LEVEL_NAMES.objects.includes(name) || name === "prefix" || name.startsWith("strong-session-"),
  );
  const lastEntries = new Map<string, number>();
  const split = new Set<string>();
  for (const { invokeEntry, completeEntry } of operations) {
    const { name, spec } = cluster.nodes[valueAt(cluster.history, invokeEntry)!.node]!;
    if (!scripted.has(name) || !(isChecked || (spec.options as RpcClientOptions).hasToken === true)) continue;
    if (invokeEntry < (lastEntries.get(name) ?? 0)) split.add(name);
    lastEntries.set(name, completeEntry < 0 ? Infinity : completeEntry);
  }
  return Array.from(split);
}
