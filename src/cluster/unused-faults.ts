import type { Cluster } from "./cluster.ts";
import type { Fault } from "./fault.ts";
import type { Node } from "./node.ts";
import type { Outage } from "./outages.ts";
import type { Note } from "./recorder.ts";

/** Faults that matter only if the run later does something specific, with the reason to report if it does not. */
export const UNUSED_REASONS: Readonly<Partial<Record<Fault["do"], string>>> = {
  pause: "the node had nothing to do while it was paused",
  "clock-step": "the node did not act on its wall clock afterward, or the step is 0",
  "clock-drift":
    "the node did not act on its wall clock or set a timer on it, or the drift changed too little to matter",
  "disk-stall": "the node did not sync its disk during the stall, or an earlier stall outlasted it",
  "disk-slow": "no sync became slower: there was none, or `factor` multiplies a `disk.sync` of 0",
  "disk-lose": "the node did not crash with writes that its disk had failed to keep",
  "slow-node":
    "nothing became slower: the node was idle, paused or down, or `factor` multiplies a `work` and `cpu` of 0",
};

/** Returns why the fault that a note records has had no effect so far; undefined if it has had one, or for other notes. */
export function whyMissed(
  { recorder, network, spec }: Cluster,
  { fault: note, value: id, timeUs }: Note,
): string | undefined {
  if (note === undefined || note.missed !== undefined) return note?.missed;
  const isUnusedCondition = network.unusedConditions.has(id);
  if (!isUnusedCondition && !recorder.unusedFaults.has(id)) return undefined;
  if (timeUs === spec.untilUs) return "it starts when the run ends";
  if (!isUnusedCondition) return recorder.unusedFaults.get(id);
  const { fault } = note;
  if ("probability" in fault && fault.probability === 0) return "the probability is 0";
  const idle = "no message crossed these links";
  if (fault.do === "isolate") return `${idle}; \`isolate\` does not cut a node off from its clients`;
  if (fault.do === "duplicate") return `${idle}, or they use connections, which discard duplicates`;
  return fault.do === "slow" && fault.addUs === 0 ? `${idle}, or \`factor\` multiplies a latency of 0` : idle;
}

/** Records that a node's current outages of one kind have had an effect. */
export function markUsed({ recorder }: Cluster, { outages }: Node, kind: Outage["kind"]): void {
  for (const outage of outages) if (outage.kind === kind) recorder.unusedFaults.delete(outage.id);
}
