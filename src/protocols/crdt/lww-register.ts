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
 * The timestamp and node of an assignment. It has the shape of a hybrid timestamp for every kind of clock. With Lamport
 * and physical clocks, the logical component `c` only breaks ties on one node.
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
