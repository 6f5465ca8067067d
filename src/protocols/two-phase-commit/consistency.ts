import type { Invariant } from "../../runtime/index.ts";
import type { TwoPhaseState } from "./state.ts";

/** Whether any resource manager has committed, and whether any has aborted. */
interface Ghost {
  committed: boolean;
  aborted: boolean;
}

export const consistency: Invariant<TwoPhaseState, Ghost> = {
  name: "consistency",
  description: "No two resource managers decide differently: if one commits, no other aborts.",
  source: "Gray & Lamport 2006, §2, TCConsistent",
  ghost: () => ({ committed: false, aborted: false }),
  check(ghost, { isCoordinator, phase }, node, names) {
    if (isCoordinator || phase === "working" || phase === "prepared") return undefined;
    ghost[phase] = true;
    const other = phase === "committed" ? "aborted" : "committed";
    return ghost[other]
      ? `${names(node)} has ${phase}, and another resource manager has ${other}`
      : undefined;
  },
};
