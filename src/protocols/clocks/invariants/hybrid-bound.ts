import type { Invariant } from "../../../runtime/index.ts";
import { formatClockTime } from "../clock.ts";
import type { ClocksState } from "../state.ts";
import type { HybridStamp } from "../../timestamps/hybrid.ts";

/** The highest reading of any physical clock so far, in microseconds. */
interface Ghost {
  maxPhysicalUs: number;
}

/**
 * Checks that the hybrid clock's `l` component stays between its own node's physical clock and the fastest physical
 * clock. This bounds the error of `l` by the skew between the physical clocks, as long as no clock is stepped.
 */
export const hybridBound: Invariant<ClocksState, Ghost, ClocksState["options"]> = {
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
