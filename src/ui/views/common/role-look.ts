import { isLeadingRole } from "../../../base/index.ts";
import type { NodePhase, NodeStatus } from "../../run/data/node-history.ts";

/** The look of a role. Programs name their roles freely; all leading roles look alike, and all candidates do. */
export type RoleLook = "leader" | "candidate" | "follower";

const LOOKS: Readonly<Record<string, RoleLook>> = {
  coordinator: "leader",
  candidate: "candidate",
  "pre-candidate": "candidate",
  precandidate: "candidate",
  preparing: "candidate",
};

export function lookOfRole(role: string): RoleLook {
  return isLeadingRole(role) ? "leader" : (LOOKS[role] ?? "follower");
}

/** The word for a node that does not run; empty when it does. */
function statusWord(status: NodeStatus): string {
  if (status === "down") return "crashed";
  return status === "paused" ? "paused" : "";
}

/** `leader, term 4`; `crashed`; on a phone `leader, t4`. */
export function phaseText(phase: NodePhase, isShort = false): string {
  const word = statusWord(phase.status);
  if (phase.status === "down") return word;
  const termWord = phase.termWord ?? "term";
  const term = phase.term > 0 ? `, ${isShort ? termWord[0] : `${termWord} `}${phase.term}` : "";
  const role = phase.role === "" ? "" : `${phase.role}${term}`;
  if (word === "") return role;
  return role === "" || isShort ? word : `${word} ${phase.role}`;
}

/** Classes for text in the colour of a role. */
export function phaseTextClass(phase: NodePhase): string {
  if (phase.status !== "up") return "tf tb";
  const look = lookOfRole(phase.role);
  if (look === "leader") return "tl tb";
  return look === "candidate" ? "tc tb" : "t2";
}
