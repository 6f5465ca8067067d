import type { NodeId } from "../runtime/index.ts";
import { FLOW_COLUMNS, NODE_COLUMNS, type Series } from "./run-series.ts";

/** Message counts for a link or a destination node in one bin. */
export interface Flow {
  readonly startUs: number;
  readonly sent: number;
  readonly delivered: number;
  /**
   * Dropped messages by cause: random loss, a partition or cut link, a node that was down, buffer overflow, a fault
   * that targeted the message, or a closed connection.
   */
  readonly dropped: {
    readonly lost: number;
    readonly cut: number;
    readonly down: number;
    readonly overflow: number;
    readonly byFault: number;
    readonly closed: number;
  };
  /** Messages in flight at the end of the bin: sent, but neither handled nor dropped. */
  readonly inFlight: number;
}

/**
 * Returns the message counts per bin for a destination node, or for a link if `from` is set. Returns undefined if the
 * link is not in the series.
 */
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

/** Message and operation counts of one node in one bin. */
export interface NodeCounts {
  readonly startUs: number;
  /** Messages that the node sent. */
  readonly sent: number;
  /** Operations that the node invoked as a client. `ok`, `fail` and `info` count those that completed in this bin. */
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
