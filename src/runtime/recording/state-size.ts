import {
  lastOf,
  retainedLength,
  isAppendList,
  isDenseMap,
  isPersistentMap,
  slabSize,
  type Slab,
} from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import type { Node } from "../node/node.ts";

/**
 * Each call to `stateBytes` measures only some of the nodes, so that a full pass over all nodes takes at most this many
 * calls. In a large cluster, `MAX_NODES_PER_CALL` takes precedence, and a pass takes longer.
 */
const CALLS_PER_PASS = 64;
const MAX_NODES_PER_CALL = 4;
/** A node with more values than this, such as a stream with many partitions, is measured proportionally less often. */
const VISITS_PER_CALL = 500;

/**
 * If a sampled item contains a collection of at most this size, every item is assumed to contain a similar one. A
 * larger collection, such as the set of a task's children, is counted only once.
 */
const MAX_TYPICAL_BYTES = 1000;

/** The size of a latency histogram that reaches a few seconds. */
const HISTOGRAM_BYTES = 8000;
/** The size of a node without its state: its context, random streams and sampled columns. */
const NODE_BYTES = 4000;

interface SizeEstimate {
  readonly bytes: Float64Array;
  sum: number;
  /** The index of the next node to measure. */
  next: number;
  calls: number;
  /** For each node, the value of `calls` from which it may be measured again. */
  readonly dueAt: Float64Array;
}

interface Walk {
  /** Whether to count the persistent collections, which copies of the data share. */
  readonly countsShared: boolean;
  /** Whether the entries of logs belong to this node alone. The replicas of a store share theirs. */
  ownsEntries: boolean;
  /** The number of values visited so far. */
  visits: number;
}

const estimates = new WeakMap<Cluster, SizeEstimate>();

/**
 * Estimates the memory, in bytes, that the programs' states and the disks use. The first call measures all nodes, and
 * each later call updates only a few. One of them is the node of the last event, so a busy node in a large fleet is not
 * missed for long.
 */
export function stateBytes(cluster: Cluster): number {
  const { nodes } = cluster;
  let known = estimates.get(cluster);
  const count =
    known === undefined
      ? nodes.length
      : Math.min(Math.ceil(nodes.length / CALLS_PER_PASS), MAX_NODES_PER_CALL);
  if (known === undefined) {
    known = {
      bytes: new Float64Array(nodes.length),
      sum: 0,
      next: 0,
      calls: 0,
      dueAt: new Float64Array(nodes.length),
    };
    estimates.set(cluster, known);
  }
  for (let step = 0; step <= count; step++) {
    const at = step === count ? cluster.lastNode : known.next;
    if (step < count) known.next = (at + 1) % nodes.length;
    if (known.calls < known.dueAt[at]!) continue;
    const walk = { countsShared: true, ownsEntries: false, visits: 0 };
    const bytes = nodeBytes(nodes[at]!, walk);
    known.sum += bytes - known.bytes[at]!;
    known.bytes[at] = bytes;
    known.dueAt[at] = known.calls + Math.ceil(walk.visits / VISITS_PER_CALL);
  }
  known.calls++;
  return known.sum;
}

/** Estimates the memory, in bytes, that a checkpoint would add. Logs are left out, because it would share them. */
export function checkpointBytes(cluster: Cluster): number {
  const walk = { countsShared: false, ownsEntries: false, visits: 0 };
  return cluster.nodes.reduce((sum, node) => sum + nodeBytes(node, walk), pendingBytes(cluster));
}

/** Estimates the memory, in bytes, of the pending events and of the recorder's tables of requests. */
export function pendingBytes({ kernel, recorder: { servers, calls } }: Cluster): number {
  return (
    kernel.queue.count * 150 + (servers?.count ?? 0) * 90 + (calls?.endpoints.size ?? 0) * HISTOGRAM_BYTES
  );
}

function nodeBytes({ program, state, disk, backlog }: Node, walk: Walk): number {
  // A log in memory refers to the same entries as its file, so count them only on the disk.
  walk.ownsEntries = false;
  const inMemory = estimateBytes(state, walk);
  walk.ownsEntries = program.store === undefined;
  return NODE_BYTES + inMemory + estimateBytes(disk, walk) + backlog.length * 250;
}

/**
 * Estimates the size of plain data in bytes from the length of each list and map, and one element of each array. The
 * size assumed for a log entry is deliberately low, because the same entry object is referenced by several lists and
 * each list is counted.
 *
 * @param copies - The number of similar values for which `value` is the sample.
 */
function estimateBytes(value: unknown, walk: Walk, copies = 1): number {
  walk.visits++;
  if (typeof value !== "object" || value === null) return 0;
  const size = collectionBytes(value, walk);
  if (size !== undefined) return size <= MAX_TYPICAL_BYTES ? copies * size : size;
  let bytes = 30 * copies;
  for (const name of Object.keys(value))
    bytes += 8 * copies + estimateBytes((value as Record<string, unknown>)[name], walk, copies);
  return bytes;
}

/** Returns undefined if `value` is not a collection. */
function collectionBytes(value: object, walk: Walk): number | undefined {
  if (isAppendList(value)) {
    const length = walk.countsShared ? retainedLength(value) : 0;
    return (
      100 + length * 32 + (walk.ownsEntries && length > 0 ? estimateBytes(lastOf(value), walk, length) : 0)
    );
  }
  if (isPersistentMap(value)) return 200 + (walk.countsShared ? value.size * 100 : 0);
  if (value instanceof Map || isDenseMap(value)) return 100 + value.size * 100;
  if (value instanceof Set) return 100 + value.size * 32;
  if (ArrayBuffer.isView(value)) return 100 + value.byteLength;
  if (Array.isArray(value)) return 50 + value.length * 12 + estimateBytes(value.at(-1), walk, value.length);
  // The items of a slab, such as calls in flight, are large and similar in size, so measure only one of them.
  if (isSlab(value))
    return (
      100 + value.items.length * 12 + estimateBytes(value.items.findLast(Boolean), walk, slabSize(value))
    );
  return undefined;
}

function isSlab(value: Partial<Slab<unknown>>): value is Slab<unknown> {
  return Array.isArray(value.items) && Array.isArray(value.free);
}
