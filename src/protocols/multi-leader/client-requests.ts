import {
  describeOperation,
  type ClientRequest,
  type Context,
  type NodeId,
  type Value,
} from "../../runtime/index.ts";
import type { Stamp } from "../crdt/lww-register.ts";
import { noteVersion } from "../timestamps.ts";
import { publish, deliveredOf } from "./operation-based.ts";
import { applyLocalUpdate } from "./state-based.ts";
import { skewRedirectTarget, tick } from "./clock.ts";
import { contentOf, noteLoser, observeWriter, typeOf, valueOf } from "./contents.ts";
import type { Prepared } from "./data-types.ts";
import { sendDurably, type MultiLeaderState } from "./state.ts";

const UNSUPPORTED = "unsupported";

/** Executes a client request immediately, without coordination. A duplicate gets the original result. */
export function onRequest(state: MultiLeaderState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, f, key } = request;
  if (f === "read") {
    respond(state, from, request, valueOf(state, key), ctx);
    return;
  }
  const known = state.sessions.get(session);
  if (known === undefined || id > known.id) update(state, from, request, ctx);
  else if (id === known.id) respond(state, from, request, known.value, ctx);
}

function update(state: MultiLeaderState, from: NodeId, request: ClientRequest, ctx: Context): void {
  const { session, id, key } = request;
  const leader = skewRedirectTarget(state, ctx);
  if (leader !== undefined) {
    state.observed.hasRedirected = true;
    sendDurably(state, from, { kind: "Response", session, id, outcome: "redirect", leader }, ctx);
    return;
  }
  let stamp: Stamp | undefined;
  const prepared = typeOf(state).prepare(contentOf(state, key), request, {
    node: ctx.index,
    count: state.count + 1,
    stamp: () => (stamp = stampNow(state, ctx)),
  });
  if (prepared === undefined) {
    sendDurably(state, from, { kind: "Response", session, id, outcome: "fail", error: UNSUPPORTED }, ctx);
    return;
  }
  if (stamp !== undefined) noteVersion(request, ctx);
  const tags = typeOf(state).describeTags?.(prepared.effect, (index) => ctx.nameOf(ctx.replicas[index]!));
  if (tags !== undefined) ctx.annotate("tag", tags);
  execute(state, request, prepared, ctx);
  if (stamp !== undefined && typeOf(state).stampOf?.(contentOf(state, key)) !== stamp) {
    if (state.options.replication === "state") noteLoser(state, key, prepared.effect, ctx);
    ctx.annotate("conflict", `drops ${describeOperation(request)}, older than the stored value`);
  }
  respond(state, from, request, prepared.result ?? request.value, ctx);
}

function execute(
  state: MultiLeaderState,
  { session, id, key, value }: ClientRequest,
  { effect, result = value }: Prepared<unknown>,
  ctx: Context,
): void {
  const count = ++state.count;
  if (state.options.replication === "operation") {
    const after = deliveredOf(state);
    publish(state, { origin: state.self, count, after, key, effect, session, id, answer: result }, ctx);
  } else {
    observeWriter(state, key, effect);
    const content = typeOf(state).effect(contentOf(state, key), effect);
    applyLocalUpdate(state, key, content, session, { id, value: result }, ctx);
  }
}

function stampNow(state: MultiLeaderState, ctx: Context): Stamp {
  state.clock = tick(state.options.clock, state.clock, ctx);
  return { ...state.clock, node: state.self };
}

function respond(
  state: MultiLeaderState,
  to: NodeId,
  { session, id, f, key }: ClientRequest,
  value: Value,
  ctx: Context,
): void {
  sendDurably(
    state,
    to,
    { kind: "Response", session, id, outcome: "ok", value },
    ctx,
    f === "read" ? key : undefined,
  );
}
