// Queues and streams send heartbeats to their consumers. The simulator responds for every program, so that any system can be a consumer.
import { isExclusiveLeadingRole } from "../../base/index.ts";
import type { Operation } from "../faults/fault.ts";
import type { Node } from "../node/node.ts";
import type { ClientReply, ClientRequest, Message, NodeId } from "./program.ts";

/**
 * A request that probes whether a process is running.
 *
 * The response waits for the CPU and for a pause to end, but not for the program's work. The response's value is the
 * time in microseconds at which the process started to accept requests, so a changed value means a restart. A process
 * that does not accept requests yet does not respond.
 */
export const HEARTBEAT: Operation = { f: "heartbeat", key: "", value: null };

export interface HeartbeatReply extends ClientReply {
  /** Set if the node considers itself the leader. */
  readonly leaderTerm?: number;
}

export function isHeartbeat(message: Message): message is ClientRequest {
  return message.kind === "Request" && (message as ClientRequest).f === HEARTBEAT.f;
}

export function respondToHeartbeat(node: Node, from: NodeId, { session, id }: ClientRequest): void {
  const readyUs = node.program.server?.readySince?.(node.state, node.context) ?? 0;
  if (readyUs === Infinity) return;
  const role = node.program.replication?.roleOf?.(node.state);
  const reply: HeartbeatReply = {
    kind: "Response",
    session,
    id,
    outcome: "ok",
    value: Math.max(node.startedUs, readyUs),
    ...(role !== undefined && isExclusiveLeadingRole(role.role) && { leaderTerm: role.term }),
  };
  node.context.send(from, reply);
}
