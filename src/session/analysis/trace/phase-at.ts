import { countLeading, isLeadingRole } from "../../../base/index.ts";
import type { NodePhase } from "./node-history.ts";
import type { RunData } from "../run-data.ts";

/** Returns a node's phase at a time, including changes at exactly that time, or undefined before its first phase. */
export function phaseAt({ nodes }: RunData, node: number, timeUs: number): NodePhase | undefined {
  const phases = nodes.phases(node);
  return phases[countLeading(phases.length, (index) => phases[index]!.timeUs <= timeUs) - 1];
}

export const isActiveLeader = (phase: NodePhase | undefined): boolean =>
  phase !== undefined && phase.status === "up" && isLeadingRole(phase.role);
