import {
  retainedLength,
  isAppendList,
  isDenseMap,
  isPersistentMap,
  slabSize,
  type Slab,
} from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";

/**
 * Each call to `stateBytes` measures only some of the nodes, so that a full pass over all nodes takes at most this many
 * calls. In a large cluster, `MAX_NODES_PER_CALL` takes precedence, and a pass takes longer.
 */
const CALLS_PER_PASS = 64;
const MAX_NODES_PER_CALL = 4;

/**
 * If a sampled item contains a collection of at most this size, every item is assumed to contain a similar one. A
 * larger collection, such as the set of a task's children, is counted only once.
 */
const MAX_TYPICAL_BYTES = 1000;

interface SizeEstimate {
  readonly bytes: Float64Array;
  sum: number;
  /** The index of the next node to measure. */
  next: number;
}

const estimates = new WeakMap<Cluster, SizeEstimate>();

/**
 * Estimates the memory, in bytes, that the programs' states and the disks use. The first call measures all nodes, and
 * each later call updates only a few.
 */
export function stateBytes(cluster: Cluster): number {
  const { nodes } = cluster;
  let known = estimates.get(cluster);
  const count =
    known === undefined
      ? nodes.length
      : Math.min(Math.ceil(nodes.length / CALLS_PER_PASS), MAX_NODES_PER_CALL);
  if (known === undefined) {
    known = { bytes: new Float64Array(nodes.length), sum: 0, next: 0 };
    estimates.set(cluster, known);
  }
  for (let step = 0; step < count; step++) {
    const at = known.next;
    const { state, disk } = nodes[at]!;
    const bytes = estimateBytes(state) + estimateBytes(disk);
    known.sum += bytes - known.bytes[at]!;
    known.bytes[at] = bytes;
    known.next = (at + 1) % nodes.length;
  }
  return known.sum;
}

/**
 * Estimates the size of plain data in bytes from the length of each list and map, without visiting their elements. The
 * size assumed for a log entry is deliberately low, because the same entry object is referenced by several lists and
 * each list is counted.
 *
 * @param copies - The number of similar values for which `value` is the sample.
 */
function estimateBytes(value: unknown, copies = 1): number {
  if (typeof value !== "object" || value === null) return 0;
  const size = collectionBytes(value);
  if (size !== undefined) return size <= MAX_TYPICAL_BYTES ? copies * size : size;
  let bytes = 30 * copies;
  for (const name of Object.keys(value))
    bytes += 8 * copies + estimateBytes((value as Record<string, unknown>)[name], copies);
  return bytes;
}

/** Returns undefined if `value` is not a collection. */
function collectionBytes(value: object): number | undefined {
  if (isAppendList(value)) return 100 + retainedLength(value) * 32;
  if (isPersistentMap(value)) return 200 + value.size * 100;
  if (value instanceof Map || isDenseMap(value)) return 100 + value.size * 100;
  if (value instanceof Set) return 100 + value.size * 32;
  if (ArrayBuffer.isView(value)) return 100 + value.byteLength;
  if (Array.isArray(value)) return 50 + value.length * 50;
  // The items of a slab, such as calls in flight, are large and similar in size, so measure only one of them.
  if (isSlab(value)) return 100 + estimateBytes(value.items.find(Boolean), slabSize(value));
  return undefined;
}

function isSlab(value: Partial<Slab<unknown>>): value is Slab<unknown> {
  return Array.isArray(value.items) && Array.isArray(value.free);
}
