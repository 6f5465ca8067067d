import { toCanonicalJson, type WrittenValue } from "../../runtime/index.ts";
import { compareHybrid, type HybridStamp } from "../timestamps.ts";

/**
 * Last-writer-wins register (Shapiro et al. 2011, specifications 8 and 9). Holds the assignment with the latest
 * timestamp, or null before the first one. An assignment is the whole state, so applying it is the same as merging.
 */
export type LwwRegister = Assignment | null;

export interface Assignment extends WrittenValue {
  readonly stamp: Stamp;
}

/**
 * The timestamp of an assignment and the node that made it. All kinds of clock use the two fields of a hybrid
 * timestamp, `l` and `c`:
 * - Hybrid clock: `l` is the physical time and `c` is the logical counter.
 * - Lamport clock: `l` is the clock value and `c` is 0.
 * - Physical clock: `l` is the clock reading, and `c` orders the writes that one node makes in the same microsecond.
 */
export interface Stamp extends HybridStamp {
  readonly node: number;
}

/**
 * Returns the later of two assignments. They are totally ordered by timestamp, node and the value's text, so this
 * function is commutative, associative and idempotent.
 */
export function latestOf(a: LwwRegister, b: LwwRegister): LwwRegister {
  if (a === null || b === null) return a ?? b;
  return compareAssignments(a, b) < 0 ? b : a;
}

function compareAssignments(a: Assignment, b: Assignment): number {
  const byStamp = compareHybrid(a.stamp, b.stamp) || a.stamp.node - b.stamp.node;
  if (byStamp !== 0) return byStamp;
  const [left, right] = [toCanonicalJson(a.value), toCanonicalJson(b.value)];
  if (left === right) return 0;
  return left < right ? -1 : 1;
}
