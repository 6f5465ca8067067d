import { take } from "../base/index.ts";
import {
  eachLink,
  representativeLinks,
  EventKind,
  wasHeld,
  kindOf,
  willBeDropped,
  type Cluster,
  measureNode,
  pendingMessages,
  type Message,
  type Node,
  type NodeDescription,
} from "../runtime/index.ts";
import { NO_CAUSE, type Trace } from "../kernel/index.ts";
import { callTotalsOf } from "../scenario/index.ts";
import type { Frame, InFlight, LinkFrame, NodeFrame } from "./api.ts";
import { formatDiskCell, formatMessagePayload } from "./text/event-labels.ts";
import { replicaValuesOf } from "./replica-values.ts";

/**
 * Builds a frame from the cluster's current state. `trace` is the run's trace, which supplies the send times of
 * messages. Without it, the frame has no messages.
 */
export function frameOf(cluster: Cluster, trace: Trace | undefined, hash: boolean): Frame {
  const event = cluster.events - 1;
  const timers = armedTimers(cluster);
  const queued = queuedMessages(cluster);
  const released = releasedRequests(cluster);
  const values = replicaValuesOf(cluster);
  return {
    event,
    timeUs: event < 0 ? 0 : cluster.nowUs,
    nodes: cluster.nodes.map((_, id) => ({
      ...nodeFrame(cluster, id, timers.get(id) ?? [], queued.get(id), released.get(id) ?? 0),
      ...(values.has(id) && { values: values.get(id)! }),
    })),
    messages: trace === undefined ? [] : messagesInFlight(cluster, trace),
    partitions: cluster.network.conditions.flatMap((condition) =>
      condition.groups === undefined ? [] : [condition.groups],
    ),
    links: linkFrames(cluster),
    ...callTotalsOf(cluster),
    ...(hash ? { stateHash: cluster.stateHash() } : {}),
  };
}

function nodeFrame(
  cluster: Cluster,
  id: number,
  timers: NodeFrame["timers"],
  queuedFrom: NodeFrame["queuedFrom"],
  released: number,
): NodeFrame {
  const node = cluster.nodes[id]!;
  const names = (other: number): string => cluster.nameOf(other);
  const isDescribed = node.status !== "down" && node.state !== undefined;
  const description = isDescribed
    ? withHeldRequests(
        node.program.display.describe(node.state, names, cluster.nowUs),
        node,
        cluster.nowUs,
        released,
      )
    : { rows: [] };
  const { disk, outages } = node;
  const isStopped =
    outages.some(({ kind }) => kind === "stopped") && !outages.some(({ kind }) => kind === "down");
  return {
    status: isStopped ? "stopped" : node.status,
    ...(isDescribed ? node.program.replication?.roleOf?.(node.state) : {}),
    ...description,
    ...(queuedFrom === undefined ? {} : { queuedFrom }),
    clock: { localUs: cluster.localTime(id), driftPpm: node.clock.driftPpm },
    disk: {
      cells: diskCells(cluster, id),
      files: Object.keys(disk.files).map((file) => [file, disk.files[file]!.length] as const),
      pendingWrites: disk.pending.length,
      pendingSyncs: disk.syncs.length,
      lying: disk.isLosingWrites,
    },
    timers,
  };
}

/**
 * Adds to a node's description the requests that its program has not seen yet: those queued during a pause, and those
 * about to be delivered after it.
 */
function withHeldRequests(
  description: NodeDescription,
  node: Node,
  nowUs: number,
  released: number,
): NodeDescription {
  const names = Object.keys(node.program.metrics?.measures ?? {});
  const count = (node.held?.count ?? 0) + released;
  if (count === 0 || !names.includes("queue-length")) return description;
  const measured = measureNode(node, nowUs);
  const waiting = measured[names.indexOf("queue-length")]! + released;
  const held = `${count} of them since the pause`;
  return {
    ...description,
    brief: `${waiting} queued`,
    rows: [
      ["queued", `${waiting}, ${held}`],
      ...description.rows
        .filter(([label]) => label !== "queued")
        .map((row) =>
          row[0] === "in flight" && names.includes("in-flight")
            ? (["in flight", `${measured[names.indexOf("in-flight")]! + released}, ${held}`] as const)
            : row,
        ),
    ],
  };
}

/**
 * Counts, for each node, the requests that were held during a pause and are about to be delivered, because the node
 * resumes at the current simulated time (`nowUs`). The node's program has not seen these requests yet, so the frame
 * must add them to the queue length that it shows.
 */
function releasedRequests({ kernel: { queue }, nowUs }: Cluster): ReadonlyMap<number, number> {
  const counts = new Map<number, number>();
  for (const slot of queue.pendingSlots(
    (one) => kindOf(queue.kind[one]!) === EventKind.deliver && queue.time[one] === nowUs,
  )) {
    const message = queue.payload[slot] as Message;
    const node = queue.node[slot]!;
    if (wasHeld(message)) counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  return counts;
}

/** Maximum number of disk cells per node in a frame. A store has one cell per key. */
const MAX_CELLS = 200;

function diskCells(cluster: Cluster, id: number): NodeFrame["disk"]["cells"] {
  const { cells } = cluster.nodes[id]!.disk;
  const shown = take(cells.keys(), MAX_CELLS).map(
    (cell) => [cell, formatDiskCell(cluster, id, cell)] as const,
  );
  return cells.size > MAX_CELLS ? [...shown, ["…", `${cells.size} cells in total`]] : shown;
}

/** Returns the pending timers of each node, earliest first. */
function armedTimers(cluster: Cluster): ReadonlyMap<number, NodeFrame["timers"]> {
  const { queue } = cluster.kernel;
  const timers = new Map<number, NodeFrame["timers"][number][]>();
  for (const slot of queue.pendingSlots((one) => kindOf(queue.kind[one]!) === EventKind.timer)) {
    const timer = { name: cluster.tagNames[queue.tag[slot]!]!, dueUs: queue.time[slot]! };
    const ofNode = timers.get(queue.node[slot]!);
    if (ofNode === undefined) timers.set(queue.node[slot]!, [timer]);
    else ofNode.push(timer);
  }
  return timers;
}

/** Counts the messages queued at busy or paused nodes, by receiver and sender. */
function queuedMessages(cluster: Cluster): ReadonlyMap<number, NodeFrame["queuedFrom"]> {
  const queued = new Map<number, Record<number, number>>();
  for (const { from, to, isQueued } of pendingMessages(cluster)) {
    if (!isQueued) continue;
    const counts = queued.get(to) ?? {};
    counts[from] = (counts[from] ?? 0) + 1;
    queued.set(to, counts);
  }
  return queued;
}

function messagesInFlight(cluster: Cluster, trace: Trace): InFlight[] {
  const { queue } = cluster.kernel;
  const messages: InFlight[] = [];
  // List only the messages that are still on the network. A message that has arrived and is waiting for the CPU has an
  // extra bit set in `queue.kind`, so it fails this equality test.
  for (const slot of queue.pendingSlots((one) => queue.kind[one] === EventKind.deliver)) {
    const cause = queue.cause[slot]!;
    const from = queue.peer[slot]!;
    messages.push({
      from,
      to: queue.node[slot]!,
      tag: queue.tag[slot]!,
      sentUs: cause === NO_CAUSE ? 0 : trace.timeUs(cause),
      arrivesUs: queue.time[slot]!,
      cause,
      willDrop: willBeDropped(queue.extra[slot]!),
      blocked: cluster.network.isCutOff(from, queue.node[slot]!),
      text: formatMessagePayload(cluster, from, queue.payload[slot]),
    });
  }
  return messages;
}

/** A larger cluster can have too many faulty links to list. */
const MAX_NODES_WITH_ALL_LINKS = 2_000;

/** Lists the faulty links. In a large cluster, lists only a few for each fault and each pair of systems or client groups. */
function linkFrames({ network, spec: { nodes } }: Cluster): LinkFrame[] {
  const groups = nodes.map(({ group }) => group);
  return network.conditions.flatMap(({ links, kind }) =>
    Array.from(
      nodes.length > MAX_NODES_WITH_ALL_LINKS ? representativeLinks(links, [], groups) : eachLink(links),
      ([from, to]) => ({ from, to, kind }),
    ),
  );
}
