import { hashText } from "../../base/index.ts";
import { recordArrival } from "../../rpc/index.ts";
import {
  queueUntilSynced,
  isLoad,
  isProbe,
  isRetry,
  takeSynced,
  type ClientRequest,
  type Context,
  type NodeId,
} from "../../runtime/index.ts";
import { respond } from "../respond.ts";
import { deliver } from "./deliveries.ts";
import { addMessage } from "./partition-log.ts";
import { syncToken, type StreamState } from "./state.ts";

/**
 * Handles a producer's request. Every write is a message, and a duplicate is acknowledged without being appended again.
 */
export function onRequest(state: StreamState, client: NodeId, request: ClientRequest, ctx: Context): void {
  const { f, session, id } = request;
  if (isLoad(request)) state.arrived++;
  if (isRetry(request)) state.repeated++;
  if (isProbe(request) || f === "read") {
    respond(client, request, f === "read" ? UNSUPPORTED : { outcome: "ok" }, ctx);
    return;
  }
  if (id > (state.lastIdBySession.get(session) ?? 0)) append(state, request, ctx);
  const { durable } = state.options;
  if (!durable) respond(client, request, { outcome: "ok" }, ctx);
  queueUntilSynced(state, durable ? { client, request } : undefined, ctx, syncToken);
}

const UNSUPPORTED = { outcome: "fail", error: "unsupported" } as const;

function append(
  state: StreamState,
  { session, id, f, key, value, operationId }: ClientRequest,
  ctx: Context,
): void {
  const { options, lastIdBySession, logs, groups } = state;
  const partition = hashText(key) % options.partitions;
  const message = { session, id, f, key, value, operationId, atUs: ctx.monotonicTime() };
  lastIdBySession.set(session, id);
  state.appended++;
  addMessage(logs[partition]!, partition, message, options.retention, ctx);
  for (const group of groups) {
    const isFull = group.inFlight.get(partition)?.length === group.options.maxPollRecords;
    const waiting = logs[partition]!.messages.length - 1 - group.next[partition]!;
    recordArrival(group.saturation, isFull ? waiting : 0);
    deliver(state, group, partition, ctx);
  }
}

/** Acknowledges the messages that a completed sync has made durable. */
export function onSynced(state: StreamState, _token: number, ctx: Context): void {
  for (const waiting of takeSynced(state, ctx, syncToken))
    if (waiting !== undefined) respond(waiting.client, waiting.request, { outcome: "ok" }, ctx);
}
