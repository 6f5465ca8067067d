import { heldLength, isAppendList, isDenseMap, isPersistentMap } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";

/**
 * The target number of calls in which every node is measured again. The limit on nodes per call takes precedence in a
 * large cluster.
 */
const LOOKS = 64;
const NODES_A_LOOK = 4;

interface Measured {
  readonly bytes: Float64Array;
  sum: number;
  /** The index of the next node to measure. */
  next: number;
}

const measured = new WeakMap<Cluster, Measured>();

/**
 * Estimates the memory, in bytes, that the programs' states and the disks use. The first call measures all nodes, and
 * each later call updates only a few.
 */
export function stateBytes(cluster: Cluster): number {
  const { nodes } = cluster;
  let known = measured.get(cluster);
  const count = known === undefined ? nodes.length : Math.min(Math.ceil(nodes.length / LOOKS), NODES_A_LOOK);
  if (known === undefined) {
    known = { bytes: new Float64Array(nodes.length), sum: 0, next: 0 };
    measured.set(cluster, known);
  }
  for (let look = 0; look < count; look++) {
    const at = known.next;
    const { state, disk } = nodes[at]!;
    const bytes = bytesOf(state) + bytesOf(disk);
    known.sum += bytes - known.bytes[at]!;
    known.bytes[at] = bytes;
    known.next = (at + 1) % nodes.length;
  }
  return known.sum;
}

/**
 * Estimates the size of plain data in bytes from the length of each list and map, without visiting their elements. Log
 * entries are shared between several lists, so each list is charged only a part of their size.
 */
function bytesOf(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  if (isAppendList(value)) return 100 + heldLength(value) * 32;
  if (isPersistentMap(value)) return 200 + value.size * 100;
  if (value instanceof Map || isDenseMap(value)) return 100 + value.size * 100;
  if (value instanceof Set) return 100 + value.size * 32;
  if (ArrayBuffer.isView(value)) return 100 + value.byteLength;
  if (Array.isArray(value)) return 50 + value.length * 50;
  let bytes = 30;
  for (const name of Object.keys(value)) bytes += 8 + bytesOf((value as Record<string, unknown>)[name]);
  return bytes;
}
