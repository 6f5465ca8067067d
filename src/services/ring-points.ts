/** The points of a consistent hash ring (Karger et al. 1997), for load balancers and shard routers. */
import { countLeading, hashText } from "../base/index.ts";

/** The default number of points per member. */
export const RING_POINTS = 160;

/** Packs a 32-bit point and a member's index into one number that sorts by both. */
const INDEX_RANGE = 65_536;

export function pointOf(name: string, number: number): number {
  return hashText(`${name}-${number}`);
}

/** Returns the points of all members, packed with their indexes, in ascending order. */
export function createRing(names: readonly string[], points = RING_POINTS): Float64Array {
  const ring = new Float64Array(names.length * points);
  names.forEach((name, member) => {
    for (let at = 0; at < points; at++) ring[member * points + at] = pointOf(name, at) * INDEX_RANGE + member;
  });
  return ring.sort();
}

/** Returns the eligible member that owns the first point at or after `point`. One must exist. */
export function walkRing(ring: Float64Array, point: number, isEligible: (member: number) => boolean): number {
  for (let at = countLeading(ring.length, (index) => ring[index]! < point * INDEX_RANGE); ; at++) {
    const member = ring[at % ring.length]! & (INDEX_RANGE - 1);
    if (isEligible(member)) return member;
  }
}
