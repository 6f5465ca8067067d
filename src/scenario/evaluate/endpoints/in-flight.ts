/** Finds the client operations that can still have effects at the end of a run. */
import { callsInFlight, type Call, type RpcClient } from "../../../rpc/index.ts";
import {
  pendingMessages,
  type ClientReply,
  type ClientRequest,
  type Cluster,
  type Span,
} from "../../../runtime/index.ts";
import { storesData } from "../../topology/stores.ts";
import { heldUpdates } from "../missing-updates.ts";

/** Where an operation is in flight. */
export interface PendingWork {
  /** The IDs of the spans under which work continues. */
  readonly spans: Set<number | undefined>;
  /** The systems that hold work whose span is not known, such as a message in a queue. */
  readonly systems: Set<string | undefined>;
}

/**
 * Returns the operations in flight, by ID. An operation is in flight if it is in the network or in a queue, if a
 * server is working on it, if a caller has a timer for it, or if its saga would resume after a restart. A dead letter
 * is not in flight. If a call has no timeout and its request or response was lost, the call is not in flight either,
 * and neither is a caller that waits only for that call.
 *
 * @param restarted - A copy of the cluster with its crashed nodes restarted.
 * @param operationIds - The ID of the operation that caused each span, by span ID.
 */
export function findOperationsInFlight(
  cluster: Cluster,
  restarted: Cluster,
  spans: readonly Span[],
  operationIds: ReadonlyMap<number | undefined, number | undefined>,
): ReadonlyMap<number | undefined, PendingWork> {
  const found = new Map<number | undefined, PendingWork>();
  const workOf = (operationId: number | undefined): PendingWork => {
    if (!found.has(operationId)) found.set(operationId, { spans: new Set(), systems: new Set() });
    return found.get(operationId)!;
  };
  const open = spans.filter(({ end }) => end === undefined);
  const waiting = new Set(open.map(({ parent }) => parent));
  // A write-behind cache keeps a buffered write even while a flush hangs.
  for (const { id, kind, name } of open)
    if (kind !== "client" && (!waiting.has(id) || (kind === "internal" && name === "buffer")))
      workOf(operationIds.get(id)).spans.add(id);
  const responses = new Set<string>();
  for (const { to, payload } of pendingMessages(cluster)) {
    const message = payload as ClientRequest | ClientReply;
    if (message.kind === "Request") workOf(operationIds.get(message.span)).spans.add(message.span);
    else if (message.kind === "Response") responses.add(`${to} ${message.session} ${message.id}`);
  }
  for (const { id, spec, state } of cluster.nodes) {
    const rpc = (state as { readonly rpc?: RpcClient } | undefined)?.rpc;
    for (const call of rpc === undefined ? [] : callsInFlight(rpc)) {
      if (!canProceedAlone(call) && !responses.has(`${id} ${call.session} ${call.id}`)) continue;
      const operationId = operationIds.get(call.context?.span);
      if (operationId === undefined) workOf(call.operation.operationId).systems.add(spec.group);
      else workOf(operationId).spans.add(call.context!.span);
    }
  }
  for (const { operationId, isDeadLetter, holder } of heldUpdates(restarted, [])) {
    if (isDeadLetter === true || (holder !== undefined && tracesAllWork(cluster, holder))) continue;
    const { systems } = workOf(operationId);
    if (holder !== undefined) systems.add(cluster.nodes[holder]!.spec.group);
  }
  return found;
}

/** Returns whether a call can end or make another attempt even if no response ever arrives. */
function canProceedAlone({ armedUs, open }: Call): boolean {
  return armedUs < Infinity || open === undefined;
}

/** Returns whether the open spans and the calls of a node account for every update that it holds. */
function tracesAllWork({ nodes }: Cluster, id: number): boolean {
  const node = nodes[id]!;
  return node.state !== undefined && node.program.forwarding?.isAsync !== true && !storesData([node]);
}
