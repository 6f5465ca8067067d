import type { Invariant, NodeNames } from "../../../runtime/index.ts";
import { CLOCKS } from "../clock.ts";
import type { ClocksState } from "../state.ts";

/** The number of events already checked, by node. */
type Ghost = number[];

/**
 * Checks the two edges that generate happens-before: from an event to the next on the same node, and from a send to its
 * receipt.
 */
export const clockCondition: Invariant<ClocksState, Ghost> = {
  name: "clock-condition",
  description: "An event that happened before another has a smaller timestamp.",
  source: "Lamport, CACM 1978",
  ghost: (nodes) => new Array<number>(nodes).fill(0),
  check(seen, state, node, names) {
    if (state.events === seen[node]) return undefined;
    seen[node] = state.events;
    return checkReceiveOrder(state, names(node), names) ?? checkLocalOrder(state, names(node));
  },
  onRestart(seen, node) {
    seen[node] = 0;
  },
};

function checkReceiveOrder(state: ClocksState, name: string, names: NodeNames): string | undefined {
  const { received, stamp, from, options } = state;
  const clock = CLOCKS[options.clock];
  if (received === null || clock.compare(received, stamp) === "before") return undefined;
  return `${name} received a message at ${clock.format(stamp)} that ${names(from)} had sent at ${clock.format(received)}`;
}

function checkLocalOrder(
  { previous, stamp, events, options }: ClocksState,
  name: string,
): string | undefined {
  const clock = CLOCKS[options.clock];
  if (events < 2 || clock.compare(previous, stamp) === "before") return undefined;
  return `${name} gave event ${events} the timestamp ${clock.format(stamp)}, but its previous event has ${clock.format(previous)}`;
}
