import { isLeadingRole } from "../../../../base/index.ts";
import { phaseAt, isActiveLeader, type RunData } from "../../../../session/index.ts";

/** The state at a given time of a system that reports no load metrics, such as a Raft cluster. */
interface SystemState {
  /** ID of the leader, if any. */
  readonly leader: number | undefined;
  readonly down: number;
  /** Status text, or an empty string if there is nothing to report. */
  readonly status: string;
}

export function systemAt(
  data: RunData,
  group: readonly number[],
  names: readonly { readonly name: string }[],
  timeUs: number,
): SystemState {
  const phases = group.map((node) => phaseAt(data, node, timeUs));
  const leader = group.find((_, index) => isActiveLeader(phases[index]));
  const hasRoles = group.some((node) => data.nodes.phases(node).some(({ role }) => isLeadingRole(role)));
  const down = phases.filter((phase) => phase?.status === "down").length;
  if (group.length === 1) return { leader, down, status: phases[0]?.status ?? "" };
  const leaderlessText = hasRoles ? "no leader" : down > 0 ? `${down} of ${phases.length} down` : "";
  return { leader, down, status: leader === undefined ? leaderlessText : `${names[leader]?.name} leads` };
}
