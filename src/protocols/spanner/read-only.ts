import {
  toKeyString,
  type ClientRequest,
  type Context,
  type MicroOperation,
  type NodeId,
} from "../../runtime/index.ts";
import { toClientResult } from "../multi-version/requests.ts";
import type { ReadReply } from "./messages.ts";
import { groupByShard } from "./placement.ts";
import type { ReadOnlyTransaction, SpannerState } from "./state.ts";
import { sendMessage } from "./send.ts";
import { timeAt } from "./two-phase-commit.ts";

/** Starts a read-only transaction, which reads all shards at this node's `TT.now().latest` (§4.2.2). */
export function beginReadOnly(
  state: SpannerState,
  client: NodeId,
  request: ClientRequest,
  steps: readonly MicroOperation[],
  ctx: Context,
): void {
  const number = ++state.lastNumber;
  const shards = groupByShard(
    state,
    steps.map(([, key]) => toKeyString(key)),
  );
  const timestamp = timeAt(state, ctx).latest;
  const missing = Array.from(shards.keys());
  state.readers.set(number, { client, request, steps, timestamp, values: new Map(), missing });
  ctx.setTimer("give-up", state.options.timeoutUs, number);
  for (const [shard, keys] of shards)
    sendMessage(state, shard, { kind: "Read", number, timestamp, keys }, ctx);
}

export function onReadReply(
  state: SpannerState,
  from: NodeId,
  { number, values }: ReadReply,
  ctx: Context,
): void {
  const reader = state.readers.get(number);
  if (reader === undefined) return;
  for (const [key, value] of values) reader.values.set(key, value);
  reader.missing = reader.missing.filter((shard) => shard !== from);
  if (reader.missing.length > 0) return;
  ctx.cancelTimer("give-up", number);
  state.readers.delete(number);
  respondToReader(reader, ctx);
}

function respondToReader({ client, request, steps, values }: ReadOnlyTransaction, ctx: Context): void {
  const { session, id } = request;
  const results = steps.map(([, key]): MicroOperation => ["r", key, values.get(toKeyString(key))!]);
  ctx.respond(client, { session, id, outcome: "ok", value: toClientResult(request, results) });
}
