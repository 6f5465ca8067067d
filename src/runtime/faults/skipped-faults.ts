import type { Cluster } from "../cluster.ts";
import type { Note } from "../recording/recorder.ts";

/**
 * Returns why a fault has had no effect so far, given the `Note` (an annotation on the run's timeline) that was
 * recorded when the fault started. Returns undefined if the fault has had an effect, or if the annotation is about
 * something other than a fault.
 */
export function explainSkippedFault(
  { recorder, network, spec, nodes }: Cluster,
  { fault: note, value: id, timeUs }: Note,
): string | undefined {
  if (note === undefined || note.missed !== undefined) return note?.missed;
  const command = recorder.commands.get(id);
  if (command !== undefined) return command.isDisruptive ? undefined : command.failure;
  const isUnusedCondition = network.unusedConditions.has(id);
  if (!isUnusedCondition && !recorder.unusedFaults.has(id)) return undefined;
  if (timeUs === spec.untilUs) return "it starts when the run ends";
  if (!isUnusedCondition) return recorder.unusedFaults.get(id);
  const { fault } = note;
  if ("probability" in fault && fault.probability === 0) return "the probability is 0";
  if ("connections" in fault)
    return `no ${fault.connections} connection between these nodes carried a message`;
  const idle = `no message crossed these links${spec.faults.length > 1 ? ", or another fault blocked them" : ""}`;
  const isPartial = fault.do === "slow-link" || ("probability" in fault && fault.probability < 1);
  if (isPartial && note.nodes.some((node) => nodes[node]!.program.display.kind === "controller"))
    return `${idle}; only a partition, a cut or 100% loss affects a controller's readings and commands`;
  if (fault.do === "isolate") return `${idle}; \`isolate\` does not cut a node off from its clients`;
  if (fault.do === "duplicate") return `${idle}, or they use connections, which discard duplicates`;
  return fault.do === "slow-link" && fault.addUs === 0
    ? `${idle}, or \`factor\` multiplies a latency of 0`
    : idle;
}
