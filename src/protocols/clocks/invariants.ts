import type { Invariant, NodeNames } from "../../runtime/index.ts";
import { CLOCKS, formatClockTime, type ClocksState } from "./clock.ts";
import type { HybridStamp } from "../timestamps.ts";

/** The number of events already checked, by node. */
type ClockConditionGhost = number[];

/**
 * Checks the two edges that generate happens-before: from an event to the next on the same node, and from a send to its
 * receipt.
 */
export const clockCondition: Invariant<ClocksState, ClockConditionGhost> = {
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

/** The highest reading of any physical clock so far, in microseconds. */
interface HybridBoundGhost {
  maxPhysicalUs: number;
}

/**
 * Checks that the hybrid clock's `l` component stays between its own node's physical clock and the fastest physical
 * clock. This bounds the error of `l` by the skew between the physical clocks, as long as no clock is stepped.
 */
export const hybridBound: Invariant<ClocksState, HybridBoundGhost, ClocksState["options"]> = {
  name: "hybrid-bound",
  description:
    "A hybrid clock is never behind its node's physical clock, nor ahead of the highest physical clock reading of any node.",
  source: "Kulkarni et al., OPODIS 2014, Theorems 2 and 3, Corollary 1",
  inapplicableReason: ({ clock }) => (clock === "hybrid" ? undefined : `the clocks are ${clock}, not hybrid`),
  ghost: () => ({ maxPhysicalUs: Number.MIN_SAFE_INTEGER }),
  check(ghost, { stamp, physicalUs, maxPhysicalUs }, node, names) {
    ghost.maxPhysicalUs = Math.max(ghost.maxPhysicalUs, maxPhysicalUs);
    const { l } = stamp as HybridStamp;
    if (l < physicalUs)
      return `${names(node)} is at ${formatClockTime(l)}, behind its physical clock at ${formatClockTime(physicalUs)}`;
    if (l > ghost.maxPhysicalUs)
      return `${names(node)} is at ${formatClockTime(l)}, and no physical clock has shown more than ${formatClockTime(ghost.maxPhysicalUs)}`;
    return undefined;
  },
};
