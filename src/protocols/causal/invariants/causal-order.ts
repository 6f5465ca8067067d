import { valueAt } from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import { describeWrite } from "../describe-write.ts";
import type { CausalState } from "../state.ts";
import { firstMissing } from "../visibility.ts";

/**
 * The number of visible writes already checked, by node and origin. A visible write stays visible, so each is checked
 * once.
 */
type Ghost = number[][];

export const causalOrder: Invariant<CausalState, Ghost> = {
  name: "causal-order",
  description: "If a write is visible at a replica, so are all of its dependencies.",
  source: "Ladin et al., TOCS 1992; Lloyd et al., SOSP 2011, §3",
  ghost: (nodes, replicas) => Array.from({ length: nodes }, () => new Array<number>(replicas).fill(0)),
  check(ghost, state, node, names) {
    const seen = ghost[node]!;
    for (let origin = 0; origin < state.logs.length; origin++) {
      while (seen[origin]! < state.visible[origin]!) {
        const write = valueAt(state.logs[origin]!, seen[origin]!++)!;
        const missing = firstMissing(state, write.dependencies);
        if (missing === undefined) continue;
        return `${names(node)} made ${describeWrite(write)} from ${names(state.replicas[origin]!)} visible before its dependency, write ${missing.number} from ${names(state.replicas[missing.origin]!)}`;
      }
    }
    return undefined;
  },
  onRestart(ghost, node) {
    ghost[node]!.fill(0);
  },
};
