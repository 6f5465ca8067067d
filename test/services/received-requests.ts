import { Cluster, EventKind, isLoad, type ClientRequest, type Message } from "../../src/runtime/index.ts";
import type { Run } from "../../src/scenario/index.ts";

export type Received = ClientRequest & { readonly atMs: number };

/** Repeats a run with a trace and spans. */
export function record({ cluster: { spec }, seed }: Run): Cluster {
  const cluster = Cluster.create({ ...spec, recordsSpans: true }, seed, "full");
  cluster.run(spec.untilUs);
  return cluster;
}

/** Returns the requests that a system has received, without heartbeats and retransmissions. */
export function requestsAt(system: string, run: Run): Received[] {
  const { nodes, kernel } = record(run);
  const { trace } = kernel;
  return Array.from({ length: trace.length }, (_, at) => at).flatMap((at) => {
    if (trace.kind(at) !== EventKind.deliver || nodes[trace.node(at)]!.spec.group !== system) return [];
    const message = trace.payload(at) as Message;
    return isLoad(message) ? { ...message, atMs: Math.round(trace.timeUs(at) / 1000) } : [];
  });
}
