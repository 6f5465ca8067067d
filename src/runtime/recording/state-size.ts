import { heldLength, isAppendList, isDenseMap, isPersistentMap } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";

/** Looks after the first one in which all nodes' states are measured once, if they are few, and nodes measured at one look at most. */
const LOOKS = 64;
const NODES_A_LOOK = 4;

interface Measured {
  readonly bytes: Float64Array;
  sum: number;
  /** The node to be measured next. */
  next: number;
}

const measured = new WeakMap<Cluster, Measured>();

/** About how many bytes the programs' states and the disks take. Each call brings some nodes up to date. */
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
 * About how many bytes plain data take, by the number of values in each list and map: the cost is that of the data's
 * shape, not of their amount. Entries of logs stand in several lists at once, so each list counts a part of them.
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
