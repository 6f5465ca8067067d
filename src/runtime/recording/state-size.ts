import {
  lastOf,
  retainedLength,
  isAppendList,
  isDenseMap,
  isPersistentMap,
  slabSize,
  sum,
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
/**
 * If the measured nodes have grown, the others probably have too. `stateBytes` therefore measures one more node for
 * every `GROWTH_PER_EXTRA_NODE` bytes of growth.
 */
const GROWTH_PER_EXTRA_NODE = 4000;
/** A pass visits the nodes with this prime stride, so that any part of it covers all systems. */
const STRIDE = 2_654_435_761;
/** A node with more values than this, such as a stream with many partitions, is measured proportionally less often. */
const VISITS_PER_CALL = 500;

/**
 * If a sampled item contains a collection of at most this size, every item is assumed to contain a similar one. A
 * larger collection, such as the set of a task's children, is counted only once.
 */
const MAX_TYPICAL_BYTES = 1000;
const MAX_SAMPLED_ITEMS = 9;

/** The size of a latency histogram that reaches a few seconds. */
const HISTOGRAM_BYTES = 8000;
/** The sizes of a pending event, of the state of a link between two nodes, of a connection and of an open request. */
const [EVENT_BYTES, LINK_BYTES, CONNECTION_BYTES, REQUEST_BYTES] = [150, 60, 250, 90];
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
  // While the nodes are starting, each event changes only its own node.
  let count =
    cluster.events <= nodes.length ? 0 : Math.min(nodes.length / CALLS_PER_PASS, MAX_NODES_PER_CALL);
  if (known === undefined) {
    count = nodes.length;
    known = {
      bytes: new Float64Array(count),
      sum: 0,
      next: 0,
      calls: 0,
      dueAt: new Float64Array(count),
    };
    estimates.set(cluster, known);
  }
  for (let step = 0; step < count && step < nodes.length; step++) {
    count += measure(nodes[known.next]!, known) / GROWTH_PER_EXTRA_NODE;
    known.next = (known.next + STRIDE) % nodes.length;
  }
  measure(nodes[cluster.lastNode]!, known);
  known.calls++;
  return known.sum;
}

/** Updates the size of a node if that is due, and returns the change in bytes. */
function measure(node: Node, known: SizeEstimate): number {
  const { id } = node;
  if (known.calls < known.dueAt[id]!) return 0;
  const walk = { countsShared: true, ownsEntries: false, visits: 0 };
  const change = nodeBytes(node, walk) - known.bytes[id]!;
  known.sum += change;
  known.bytes[id]! += change;
  known.dueAt[id] = known.calls + Math.ceil(walk.visits / VISITS_PER_CALL);
  return change;
}

/** Estimates the memory, in bytes, that a checkpoint would add. Logs are left out, because it would share them. */
export function checkpointBytes(cluster: Cluster): number {
  const walk = { countsShared: false, ownsEntries: false, visits: 0 };
  return cluster.nodes.reduce((total, node) => total + nodeBytes(node, walk), pendingBytes(cluster));
}

/** Estimates the memory, in bytes, of the pending events, the links and the recorder's tables of requests. */
export function pendingBytes({
  kernel,
  network,
  connections,
  recorder: { servers, calls },
}: Cluster): number {
  return (
    kernel.queue.count * EVENT_BYTES +
    network.pairCount * LINK_BYTES +
    (connections === undefined
      ? 0
      : connections.size + connections.unsentCount + (connections.transport?.size ?? 0)) *
      CONNECTION_BYTES +
    (servers?.count ?? 0) * REQUEST_BYTES +
    (calls?.histogramCount ?? 0) * HISTOGRAM_BYTES
  );
}

function nodeBytes({ program, state, usedDisk: disk, backlog }: Node, walk: Walk): number {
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
 * @param copies - The number of similar values for which `value` is the sample. A large collection within it counts
 *   once regardless, so 0 measures only the large collections.
 */
function estimateBytes(value: unknown, walk: Walk, copies = 1): number {
  walk.visits++;
  if (typeof value !== "object" || value === null) return 0;
  const size = collectionBytes(value, walk);
  if (size !== undefined) return size <= MAX_TYPICAL_BYTES ? copies * size : size;
  let bytes = 30 * copies;
  for (const field of Object.values(value)) bytes += 8 * copies + estimateBytes(field, walk, copies);
  return bytes;
}

/** Returns undefined if `value` is not a collection. */
function collectionBytes(value: object, walk: Walk): number | undefined {
  if (isAppendList(value)) {
    const length = walk.countsShared ? retainedLength(value) : 0;
    return (
      250 + length * 32 + (walk.ownsEntries && length > 0 ? estimateBytes(lastOf(value), walk, length) : 0)
    );
  }
  if (isPersistentMap(value)) return 200 + (walk.countsShared ? value.size * 100 : 0);
  if (value instanceof Map || isDenseMap(value)) return 200 + value.size * 100;
  if (value instanceof Set) return 200 + value.size * 32;
  if (ArrayBuffer.isView(value)) return 100 + value.byteLength;
  if (Array.isArray(value)) return itemsBytes(value, value.length, walk);
  return isSlab(value) ? itemsBytes(value.items, slabSize(value), walk) : undefined;
}

/**
 * Estimates the size of an array that holds `count` items, such as calls in flight, from the last one. Items can also
 * contain large collections, such as the requests that wait for a fetch. If the first item does, several items are sampled.
 */
function itemsBytes(items: readonly unknown[], count: number, walk: Walk): number {
  const last = count === items.length ? items.at(-1) : items.findLast(Boolean);
  const bytes = 50 + items.length * 12 + estimateBytes(last, walk, count);
  if (count < 2 || estimateBytes(items[0], walk, 0) === 0) return bytes;
  const length = Math.min(items.length - 1, MAX_SAMPLED_ITEMS);
  const sizes = Array.from({ length }, (_, at) =>
    estimateBytes(items[Math.floor((at * (items.length - 1)) / length)], walk, 0),
  ).sort((a, b) => a - b);
  // The median ignores a few outliers, such as parents among their child tasks.
  return bytes + Math.max(sum(sizes), sizes[(length - 1) >> 1]! * (count - 1));
}

function isSlab(value: Partial<Slab<unknown>>): value is Slab<unknown> {
  return Array.isArray(value.items) && Array.isArray(value.free);
}
