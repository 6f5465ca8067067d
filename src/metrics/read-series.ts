import type { NodeId } from "../runtime/index.ts";
import { FLOW_COLUMNS, NODE_COLUMNS, type Series } from "./run-series.ts";

/** Messages on a link, or to a node, in one bin. */
export interface Flow {
  readonly startUs: number;
  readonly sent: number;
  readonly delivered: number;
  /**
   * By chance, across a partition or cut, at a node that was down, for want of buffer space, by a fault meant for it, with its
   * connection.
   */
  readonly dropped: {
    readonly lost: number;
    readonly cut: number;
    readonly down: number;
    readonly overflow: number;
    readonly byFault: number;
    readonly closed: number;
  };
  /** Messages under way at the end of the bin: sent, and neither handled nor dropped. */
  readonly inFlight: number;
}

/** Messages to a node, or on the link from another one, over time. Undefined for a link that is not in the series. */
export function flowOf({ bins, links }: Series, to: NodeId, from?: NodeId): readonly Flow[] | undefined {
  const nodes = bins[0]!.nodes.length / NODE_COLUMNS;
  const link = links.findIndex(([sender, receiver]) => sender === from && receiver === to);
  if (from !== undefined && link < 0) return undefined;
  const start = (from === undefined ? to : nodes + link) * FLOW_COLUMNS;
  let inFlight = 0;
  return bins.map(({ startUs, flows }) => {
    const count = (column: number): number => flows[start + column] ?? 0;
    const [sent, delivered] = [count(0), count(1)];
    const dropped = {
      lost: count(2),
      cut: count(3),
      down: count(4),
      overflow: count(5),
      byFault: count(6),
      closed: count(7),
    };
    inFlight += sent - delivered - Object.values(dropped).reduce((sum, one) => sum + one, 0);
    return { startUs, sent, delivered, dropped, inFlight };
  });
}

/** Messages and operations of one node in one bin. */
export interface NodeCounts {
  readonly startUs: number;
  /** Messages that it sent. */
  readonly sent: number;
  /** Operations that it began as a client, and those that ended in this time. */
  readonly begun: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

export function nodeCountsOf({ bins }: Series, node: NodeId): readonly NodeCounts[] {
  return bins.map(({ startUs, nodes }) => {
    const count = (column: number): number => nodes[node * NODE_COLUMNS + column]!;
    return { startUs, sent: count(0), begun: count(1), ok: count(2), fail: count(3), info: count(4) };
  });
}
