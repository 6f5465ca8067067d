/** Maps keys to shards. */
import { countLeading, hashText } from "../../base/index.ts";
import { createRing, RING_POINTS, walkRing } from "../ring-points.ts";
import type { Layout, Placement } from "./options.ts";

/** Returns the letters that name a shard: a to z, then aa, ab and so on. Node names can then end in a number. */
export function shardLabel(index: number): string {
  return (index < 26 ? "" : shardLabel(Math.floor(index / 26) - 1)) + String.fromCodePoint(97 + (index % 26));
}

/** The inverse of `shardLabel`. */
export function shardIndex(label: string): number {
  return Array.from(label).reduce((number, letter) => number * 26 + letter.codePointAt(0)! - 96, 0) - 1;
}

/** Returns a string whose order is that of the keys, with numbers in numeric order: k2 comes before k10. */
export function sortKey(key: string): string {
  return key.replaceAll(/\d+/g, (digits) => digits.padStart(16, "0"));
}

/**
 * The largest ring so far, by the number of virtual nodes. A ring of fewer shards is a part of it, so checkpoints need
 * not store any.
 */
const rings = new Map<number, Float64Array>();

/** Returns the index of the shard that a layout assigns to a key. */
export function shardOf(
  { by, virtualNodes = RING_POINTS }: Placement,
  { count, ranges, directory }: Layout,
  key: string,
): number {
  if (ranges !== undefined) {
    const sorted = sortKey(key);
    const at = countLeading(ranges.length - 1, (index) => sortKey(ranges[index]!.to!) <= sorted);
    const { shard } = ranges[at]!;
    return shard === undefined ? at : shardIndex(shard);
  }
  if (directory !== undefined && Object.hasOwn(directory, key)) return shardIndex(directory[key]!);
  if (by === "hash") return hashText(key) % count;
  let ring = rings.get(virtualNodes);
  if (ring === undefined || ring.length < count * virtualNodes) {
    ring = createRing(
      Array.from({ length: count }, (_, index) => shardLabel(index)),
      virtualNodes,
    );
    rings.set(virtualNodes, ring);
  }
  return walkRing(ring, hashText(key), (shard) => shard < count);
}
