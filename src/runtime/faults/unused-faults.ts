import { isDeepEqual } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import type { Fault } from "./fault.ts";
import { hasPart, partsOfSettings } from "../node/settings.ts";
import type { SettingPart } from "../program/capabilities.ts";
import type { Node } from "../node/node.ts";
import type { Outage } from "./outages.ts";

/**
 * Faults that have an effect only if the run later does something specific, such as syncing a stalled disk. Each maps
 * to the reason to report if that never happens.
 */
export const UNUSED_REASONS: Readonly<Partial<Record<Fault["do"], string>>> = {
  pause: "the node had nothing to do while it was paused, or another fault had stopped it",
  load: "the clients were paused, and did not resume while the fault was active",
  "clock-step": "the node did not act on its wall clock afterward, or the step is 0",
  "clock-drift":
    "the node did not use its wall clock for a decision or a timer, or the change in drift was too small to matter",
  "disk-stall": "the node did not sync its disk during the stall, or an earlier stall outlasted it",
  "disk-slow": "no sync became slower: there was none, or `factor` multiplies a `disk.fsyncLatency` of 0",
  "disk-lose-writes": "the node did not crash with writes that its disk had failed to persist",
  "slow-node":
    "nothing became slower: the node was idle, paused or down, or `factor` multiplies a `serviceTime` and `cpuPerEvent` of 0",
};

/**
 * Records that a node's active faults of one kind have affected the run, so that they are not reported as having had no
 * effect. If several pauses or crashes overlap, this is recorded only for the oldest.
 */
export function markUsed({ recorder }: Cluster, { outages }: Node, kind: Outage["kind"]): void {
  for (const outage of outages) {
    if (outage.kind !== kind) continue;
    recorder.unusedFaults.delete(outage.id);
    if (kind === "paused" || kind === "down") return;
  }
}

/** A fault, or one setting of a `reconfigure` fault, that a node can apply only when it restarts or resumes. */
export interface UnappliedFault {
  readonly id: number;
  /** Undefined unless the fault is a `reconfigure`. */
  readonly change?: SettingPart;
  /**
   * Whether `change` is a no-op, because the node's options or an earlier `reconfigure` fault had already made
   * the same change.
   */
  readonly isRedundant?: boolean;
  /**
   * Set if the fault started while the node was down or paused, and had ended or been overridden by the time the node
   * restarted or resumed. Such a fault never applies.
   */
  readonly isDropped?: true;
}

/** Marks the latest change of a node to each of `settings` as applied. The changes that it replaces never apply. */
export function confirmSettings(
  { recorder }: Cluster,
  node: Node,
  settings: Readonly<Record<string, unknown>>,
): void {
  for (const part of partsOfSettings(node.program, settings)) {
    const own = node.unapplied.filter(
      ({ change, isDropped }) => !isDropped && change?.option === part.option && change.key === part.key,
    );
    const last = own.findLastIndex(({ change }) => isDeepEqual(change!.value, part.value));
    const applied = own[last];
    if (applied === undefined) continue;
    if (applied.isRedundant !== true) recorder.unusedFaults.delete(applied.id);
    const replaced = new Set(own.slice(0, last));
    node.unapplied = node.unapplied.flatMap((one) =>
      one === applied ? [] : replaced.has(one) ? { ...one, isDropped: true } : one,
    );
  }
}

export function needsConfirmation({ program }: Node, change: SettingPart | undefined): boolean {
  return change !== undefined && program.config?.whyPending?.(change) !== undefined;
}

/**
 * Updates the report of faults that had no effect when a node restarts or resumes.
 *
 * Some faults cannot act on a node that is down or paused, so they wait in `node.unapplied`: setting changes
 * (`reconfigure`), request rate changes (`load`), and speedups that cancel out a slowdown. Each waiting fault that
 * changes the node's behavior now is removed from the report. Each one that has expired or been overridden is marked
 * `isDropped`.
 */
export function settleUnapplied({ recorder }: Cluster, node: Node, event: "restart" | "resume"): void {
  // Decide whether a fault that started while the node was down or paused takes effect now:
  // - A setting change always does after a pause, because the node processes every event that it missed. After a crash,
  //   it does only if the setting still has that value.
  // - Any other fault does if it is still active. The exception is a `load` fault after a crash, because the crash
  //   discarded the event that carried the new request rate.
  const applies = ({ id, change }: UnappliedFault): boolean =>
    change === undefined
      ? node.outages.some((outage) => outage.id === id && (event === "resume" || outage.kind !== "load"))
      : event === "resume" || hasPart(node, change);
  node.unapplied = node.unapplied.flatMap((fault) => {
    if (needsConfirmation(node, fault.change)) return fault;
    if (fault.isDropped || !applies(fault)) return { ...fault, isDropped: true };
    if (fault.isRedundant !== true) recorder.unusedFaults.delete(fault.id);
    return [];
  });
}
