import { EventKind, type Cluster, type Transport } from "../../runtime/index.ts";
import type { Metric } from "./metric.ts";

const DROPS: readonly (readonly [name: string, kind: EventKind, says: string])[] = [
  ["loss", EventKind.dropLoss, "by random loss"],
  ["partition", EventKind.dropCut, "across a partition or cut"],
  ["down", EventKind.dropDown, "at a node that was down"],
  ["overflow", EventKind.dropOverflow, "because the send buffer was full"],
  ["closed", EventKind.dropClosed, "because their connection closed"],
  ["fault", EventKind.dropFault, "by a fault that targeted that specific message"],
];

/** The message counts by outcome. Messages in flight are not counted. */
export const messageMetrics: readonly Metric[] = [
  counter(
    "messages",
    "Messages that were delivered or dropped.",
    (cluster) => countDelivered(cluster) + countDropped(cluster),
  ),
  counter(
    "network-delivered",
    "Messages that their receiver has handled. Those that wait for its CPU or for a pause to end are not counted yet.",
    countDelivered,
  ),
  counter("network-dropped", "Messages that were dropped for any reason.", countDropped),
  ...DROPS.map(([name, kind, description]) =>
    counter(`network-dropped ${name}`, `Messages dropped ${description}.`, ({ arrivals }) => arrivals[kind]!),
  ),
  handshakeCounter(
    "handshakes",
    "Connections that clients began to open. Requires `connections.protocol`.",
    "handshakes",
  ),
  handshakeCounter("handshakes-resumed", "Handshakes that resumed a TLS session.", "resumptions"),
  counter("events", "Number of events in the run.", (cluster) => cluster.events),
];

function counter(name: string, description: string, count: (cluster: Cluster) => number): Metric {
  return { name, unit: "", description, hasWindow: false, compute: ({ cluster }) => count(cluster) };
}

function handshakeCounter(name: string, description: string, key: keyof Transport["counts"]): Metric {
  return {
    ...counter(name, description, () => 0),
    compute: ({ cluster }) => cluster.connections?.transport?.counts[key] ?? null,
    whyUnknown: ({ cluster }) =>
      cluster.connections?.transport === undefined ? "no link has a `connections.protocol`" : undefined,
  };
}

function countDelivered({ arrivals }: Cluster): number {
  return arrivals[EventKind.deliver]!;
}

function countDropped({ arrivals }: Cluster): number {
  return DROPS.reduce((sum, [, kind]) => sum + arrivals[kind]!, 0);
}
