import { flightsAt, type Flight, type NodeInfo } from "../../../session/index.ts";
import { groupsOf, isSystem } from "../../run/data/groups.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import type { FaultTarget } from "./fault-menu-store.ts";

/** Maximum number of targets in a list. The others can be selected in the topology view. */
export const MAX_LISTED_TARGETS = 12;
const MAX_LINKED_REPLICAS = 8;

/**
 * Returns each unordered pair among the first few replicas. With several systems, returns the pairs within each system.
 */
export function linkTargets(nodes: readonly NodeInfo[]): Extract<FaultTarget, { kind: "link" }>[] {
  const systems = groupsOf(nodes).filter(isSystem);
  if (systems.length > 0) return systems.flatMap((system) => pairsOf(system.nodes));
  return pairsOf(nodes.flatMap(({ kind }, id) => (kind === "replica" ? [id] : [])));
}

function pairsOf(replicas: readonly number[]): Extract<FaultTarget, { kind: "link" }>[] {
  const linked = replicas.slice(0, MAX_LINKED_REPLICAS);
  return linked.flatMap((from, index) =>
    linked.slice(index + 1).map((to) => ({ kind: "link" as const, from, to })),
  );
}

/**
 * Number of recent in-flight messages to examine. This is more than are listed, because some arrive too soon to be
 * dropped or delayed.
 */
const MAX_SCANNED_MESSAGES = 200;

/** Returns the newest messages in flight at the playhead that can still be dropped or delayed. */
export function inFlightTargets(): readonly Flight[] {
  const { data } = runNow();
  const { event, timeUs } = playheadNow();
  if (data === undefined) return [];
  return flightsAt(data, event, MAX_SCANNED_MESSAGES, ({ record }) => record >= 0)
    .newest.filter(({ arrivalUs, sentUs }) => arrivalUs > Math.max(Math.ceil(timeUs), sentUs + 1))
    .slice(-MAX_LISTED_TARGETS);
}
