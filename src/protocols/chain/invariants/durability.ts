import { createAppendList, pushTo, valueAt, type AppendList } from "../../../base/index.ts";
import type { Invariant } from "../../../runtime/index.ts";
import { epochAt } from "../../replicated-log/log.ts";
import type { ChainState } from "../state.ts";

interface Ghost {
  /**
   * For each acknowledged update: its epoch, and the number of the configuration in which it was first seen to be
   * acknowledged. Update i is at index i − 1.
   */
  readonly acknowledged: AppendList<{ readonly epoch: number; readonly inChain: number }>;
  /**
   * Indexed by node. `compared` is the number of acknowledged updates already checked against the node's log. `cuts` is
   * how often that log had been truncated at the time of the check.
   */
  readonly compared: number[];
  readonly truncations: number[];
}

export const durability: Invariant<ChainState, Ghost> = {
  name: "durability",
  description:
    "Every server that has caught up with its chain has every update acknowledged in that chain or an earlier one.",
  source: "van Renesse & Schneider 2004, §3, §4",
  ghost: (nodes) => ({
    acknowledged: createAppendList(),
    compared: new Array<number>(nodes).fill(0),
    truncations: new Array<number>(nodes).fill(0),
  }),
  check({ acknowledged, compared, truncations }, state, node, names) {
    if (state.kind === "master") return undefined;
    const { log, configuration } = state;
    for (let index = acknowledged.length + 1; index <= state.acknowledged; index++)
      pushTo(acknowledged, { epoch: epochAt(log, index), inChain: configuration.number });
    if (!state.isCurrent) return undefined;
    if (truncations[node] !== log.truncations) {
      truncations[node] = log.truncations;
      compared[node] = 0;
    }
    for (let at = compared[node]!; at < acknowledged.length; at++) {
      const { epoch, inChain } = valueAt(acknowledged, at)!;
      if (inChain > configuration.number) return undefined;
      if (at >= log.durable || epochAt(log, at + 1) !== epoch)
        return `${names(node)} serves chain ${configuration.number} without update ${at + 1}, acknowledged in chain ${inChain}`;
      compared[node] = at + 1;
    }
    return undefined;
  },
  onRestart: ({ compared, truncations }, node) => {
    compared[node] = 0;
    truncations[node] = 0;
  },
};
