import type { Context, WrittenValue } from "../../runtime/index.ts";
import { receiveLamport } from "../timestamps/lamport.ts";
import { dottedCopy, newestOf, stampedCopy, type Copy } from "./copies.ts";
import { coordinatorId, type QuorumState } from "./state.ts";
import type { KeyContext } from "./session-token.ts";

/**
 * Tolerance for a clock reading at or before the last version's time, in microseconds. A larger gap means that the
 * clock was stepped back, and the new reading is used as is.
 */
const CLOCK_TOLERANCE_US = 1_000;

/** Creates the copy that the coordinator sends to the replicas for a client's write. */
export function newVersion(
  state: QuorumState,
  key: string,
  { value, operationId }: WrittenValue,
  context: KeyContext,
  ctx: Context,
): Copy {
  const { versions, conflicts } = state.options;
  const coordinator = coordinatorId(state);
  if (versions !== "vector")
    return stampedCopy({ value, operationId }, nextTime(state, context.time, ctx), coordinator);
  const held = state.copies.get(key);
  // Timestamp the write after every version that it supersedes. Otherwise a superseded version could win as the last
  // write.
  const after = Math.max(context.time, held === undefined ? 0 : newestOf(held).time);
  const time = nextTime(state, after, ctx);
  return dottedCopy(held, context.seen, { value, operationId, time, coordinator }, conflicts === "siblings");
}

/**
 * Returns a timestamp later than `after` and, unless the clock was stepped back, later than this node's last version.
 */
function nextTime(state: QuorumState, after: number, ctx: Context): number {
  if (state.options.versions === "lamport") return (state.clock = receiveLamport(state.clock, after));
  const now = ctx.localTime();
  const isWithinTolerance = now <= state.clock && now > state.clock - CLOCK_TOLERANCE_US;
  return (state.clock = Math.max(isWithinTolerance ? state.clock + 1 : now, after + 1));
}
