/** Finds connections whose own limits hold messages back while the systems behind them are idle. */
import { fifoLength, formatNumber, pluralize, reachable, sum } from "../../../../base/index.ts";
import type { Cluster, ConnectionLimit, NodeId } from "../../../../runtime/index.ts";
import { busyDevice, findQueues, LONG_QUEUE, type Evidence } from "./bottleneck.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { SATURATED, type Component, type LoadWindow } from "./load-window.ts";

const MIN_UNSENT = 20;

/** Describes each connection on which many messages wait at the end of the run, unless its receiver is too busy to read. */
export function describeFullBuffers(
  cluster: Cluster,
  part: ReadonlySet<NodeId> | undefined,
  window: LoadWindow,
): Diagnosis[] {
  return Array.from(cluster.connections?.backlogs() ?? [], ([{ node, unsent }, peer]) => ({
    node,
    peer,
    count: fifoLength(unsent!),
  }))
    .filter(
      ({ node, peer, count }) =>
        count >= MIN_UNSENT &&
        part?.has(node) !== false &&
        busyDevice(cluster.nodes[peer]!, window) !== "cpu" &&
        busyDevice(cluster.nodes[node]!, window) !== "network",
    )
    .sort((a, b) => b.count - a.count)
    .map(({ node, peer, count }) => ({
      headline: `The bottleneck is the connection from ${cluster.nameOf(node)} to ${cluster.nameOf(peer)}`,
      detail: `It carries at most one \`receiveBuffer\` per round trip, and ${pluralize(count, "message")} wait in the sender at the end of the run.`,
      fromUs: window.fromUs,
      toUs: window.toUs,
      isOngoing: true,
      path: [],
      loop: "unknown",
      retrying: [],
    }));
}

const LIMITS: Readonly<Record<ConnectionLimit, string>> = {
  maxConnections: "a free connection (`maxConnections`)",
  maxStreams: "a free stream (`maxStreams` on each of `maxConnections` connections)",
  maxRequests: "a new connection, because each one ends after `maxRequests`",
  streamWindow: "flow-control credit (`streamWindow`)",
  connectionWindow: "flow-control credit (`connectionWindow`)",
  receiveBuffer: "flow-control credit (`receiveBuffer`)",
  bandwidth: "the link's `bandwidth`",
  congestion: "the congestion window, which packet loss and slow start keep small",
};

/**
 * Describes the longest lasting queue at the connections between two systems. Returns undefined if there is none, or if
 * the system that is called has a queue too, because a slow server also fills its callers' connections.
 */
export function explainConnectionQueue(
  components: readonly Component[],
  { window, active, isFinal }: Evidence,
): Diagnosis | undefined {
  const { samples, fromUs, toUs } = window;
  if (samples.every(({ connectionQueues }) => connectionQueues.length === 0)) return undefined;
  if (active.some(({ kind }) => !["load", "reconfigure", "slow-link", "packet-loss"].includes(kind)))
    return undefined;
  const owners = new Map(components.flatMap((one) => one.reserved.map(({ id }) => [id, one] as const)));
  const rows = samples.flatMap(({ connectionQueues }, row) =>
    connectionQueues.flatMap(({ from, to, limit, length }) =>
      owners.has(from) && owners.has(to)
        ? { from: owners.get(from)!, to: owners.get(to)!, limit, length, row }
        : [],
    ),
  );
  const groups = Map.groupBy(rows, ({ from, to, limit }) => `${from.name} ${to.name} ${limit}`);
  const longest = Array.from(groups.values())
    .filter((own) => new Set(own.map(({ row }) => row)).size >= SATURATED * samples.length)
    .map((own) => ({ ...own[0]!, length: sum(own.map(({ length }) => length)) / samples.length }))
    .filter(({ length }) => length >= LONG_QUEUE)
    .sort((a, b) => b.length - a.length)
    .find(({ from, to }) => {
      const behind = reachable([to.callees.includes(from) ? from : to], ({ callees }) => callees);
      return findQueues(Array.from(behind), window).length === 0;
    });
  if (longest === undefined) return undefined;
  const { from, to, limit, length } = longest;
  const ends = from === to ? `between the replicas of ${from.name}` : `from ${from.name} to ${to.name}`;
  return {
    headline: `The bottleneck ${isFinal ? "is" : "was"} the connection ${ends}`,
    detail: `On average, ${formatNumber(length)} messages ${isFinal ? "wait" : "waited"} at their sender for ${LIMITS[limit]}.`,
    fromUs,
    toUs,
    isOngoing: isFinal,
    path: [(from.kind === "clients" ? to : from).name],
    loop: "unknown",
    retrying: [],
  };
}
