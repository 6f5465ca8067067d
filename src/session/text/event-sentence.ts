import { formatDisconnect } from "../../base/index.ts";
import { EventKind, type FaultPayload } from "../../runtime/index.ts";
import type { Trace } from "../../kernel/index.ts";
import { type Names, formatMessagePayload } from "./event-labels.ts";

/** Describes an event in one sentence, such as `n4 receives RequestVote from n5, term 4`. */
export function formatTraceEvent(cluster: Names, trace: Trace, index: number, showsPayload = true): string {
  const node = cluster.nameOf(trace.node(index));
  const from = cluster.nameOf(trace.peer(index));
  const tag = cluster.tagNames[trace.tag(index)] ?? "";
  const payload = (): string => (showsPayload ? detail(cluster, trace, index) : "");
  switch (trace.kind(index)) {
    case EventKind.start:
      return `${node} starts`;
    case EventKind.deliver:
      return `${node} receives ${tag} from ${from}${payload()}`;
    case EventKind.timer:
      return `${node}: the ${tag} timer fires`;
    case EventKind.disk:
      return `${node}: the disk has synced`;
    case EventKind.io:
      return `${node}: disk I/O completes`;
    case EventKind.fault:
      return (trace.payload(index) as FaultPayload | undefined)?.text ?? "a fault";
    case EventKind.timeMarker:
      return `${trace.payload(index) as number} events so far`;
    case EventKind.disconnect:
      return formatDisconnect(node, from, tag);
    case EventKind.dropClosed:
      return `${tag} from ${from} to ${node} is lost with its connection${payload()}`;
    case EventKind.dropLoss:
      return `${tag} from ${from} to ${node} is lost${payload()}`;
    case EventKind.dropCut:
      return `${tag} from ${from} cannot reach ${node}: no link${payload()}`;
    case EventKind.dropDown:
      return `${tag} from ${from} is dropped: ${node} is down${payload()}`;
    case EventKind.dropFault:
      return `${tag} from ${from} to ${node} is dropped by a fault${payload()}`;
    default:
      return `${tag} from ${from} to ${node} is dropped: the send buffer is full${payload()}`;
  }
}

function detail(cluster: Names, trace: Trace, index: number): string {
  const text = formatMessagePayload(cluster, trace.peer(index), trace.payload(index));
  return text === "" ? "" : `: ${text}`;
}
