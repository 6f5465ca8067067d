import { createAppendList, isDeepEqual, pushTo, valuesOf, type AppendList } from "../../base/index.ts";
import type { Context, Durable, NodeId } from "../../runtime/index.ts";
import { entryOf, includes, type VectorClock } from "../timestamps.ts";
import { triggersBug } from "../bug.ts";
import { DATA_TYPES } from "./data-types.ts";
import { clockReport } from "./clock.ts";
import { contentOf, observeKeyStamp, noteLoser, observeWriter, typeOf } from "./contents.ts";
import type { Summary, Update, Updates } from "./messages.ts";
import { sendDurably, type MultiLeaderState } from "./state.ts";

/**
 * Operation-based replication (Shapiro et al. 2011, §2.3). Each update is broadcast and delivered exactly once on every
 * replica.
 *
 * Anti-entropy repairs lost updates, as in Bayou (Petersen, Spreitzer, Terry, Theimer & Demers, "Flexible Update
 * Propagation for Weakly Consistent Replication", SOSP 1997). At each gossip interval, a replica sends a peer its
 * update count per origin, and the peer replies with the missing updates. Updates from a replica that is down or
 * partitioned thus spread through the others.
 *
 * Delivery is FIFO per origin. If the data type requires it, delivery is also causal (Birman, Schiper & Stephenson,
 * "Lightweight Causal and Atomic Group Multicast", 1991): an update waits for everything that its origin had delivered
 * before it.
 */
const UPDATES_FILE = "updates";

/** Maximum number of updates per origin in one message. */
const MAX_UPDATES_PER_ORIGIN = 64;

/** Applies a local update and broadcasts it. */
export function publish(state: MultiLeaderState, update: Update, ctx: Context): void {
  deliver(state, update, ctx);
  for (const peer of ctx.peers) sendDurably(state, peer, { kind: "Updates", updates: [update] }, ctx);
}

export function onUpdates(state: MultiLeaderState, { updates }: Updates, ctx: Context): void {
  const { waiting } = state.operationBased;
  const fresh = updates.filter((update) => !isKnown(state, update));
  for (const update of fresh) waiting.push(update);
  while (deliverOne(state, ctx));
  for (const update of fresh) {
    if (waiting.includes(update))
      ctx.annotate(
        "held",
        `holds ${ctx.nameOf(update.origin)}'s update ${update.count} back: an earlier one is missing`,
      );
  }
}

export function sendSummary(state: MultiLeaderState, peer: NodeId, ctx: Context): void {
  const summary: Summary = { kind: "Summary", delivered: deliveredOf(state) };
  sendDurably(state, peer, { ...summary, ...clockReport(state, peer, ctx) }, ctx);
}

export function onSummary(state: MultiLeaderState, from: NodeId, { delivered }: Summary, ctx: Context): void {
  const updates = state.operationBased.logs.flatMap((log, origin) => {
    const first = entryOf(delivered, origin);
    return valuesOf(log, first, first + MAX_UPDATES_PER_ORIGIN);
  });
  if (updates.length > 0) sendDurably(state, from, { kind: "Updates", updates }, ctx);
}

/** Returns the number of updates delivered here from each origin. */
export function deliveredOf({ operationBased }: MultiLeaderState): VectorClock {
  return operationBased.logs.map(({ length }) => length);
}

/** Reapplies the updates delivered before a crash, in their original order. */
export function replay(state: MultiLeaderState, durable: Durable, ctx: Context): void {
  const updates = durable.files[UPDATES_FILE] as AppendList<Update> | undefined;
  for (const update of updates === undefined ? [] : valuesOf(updates)) {
    applyUpdate(state, update);
    observeKeyStamp(state, update.key, ctx);
  }
}

/** Delivers one buffered update. Returns false if none is ready. */
function deliverOne(state: MultiLeaderState, ctx: Context): boolean {
  const { operationBased } = state;
  const index = operationBased.waiting.findIndex((update) => isDeliverable(state, update));
  if (index < 0) return false;
  const [update] = operationBased.waiting.splice(index, 1);
  deliver(state, update!, ctx);
  observeKeyStamp(state, update!.key, ctx);
  return true;
}

function isKnown({ operationBased }: MultiLeaderState, { origin, count }: Update): boolean {
  if (count <= (operationBased.logs[origin]?.length ?? 0)) return true;
  return operationBased.waiting.some((one) => one.origin === origin && one.count === count);
}

function isDeliverable(state: MultiLeaderState, { origin, count, after }: Update): boolean {
  if (count !== (state.operationBased.logs[origin]?.length ?? 0) + 1) return false;
  return (
    includes(deliveredOf(state), after) || triggersBug(state, "no-causal-order") || !typeOf(state).isCausal
  );
}

function deliver(state: MultiLeaderState, update: Update, ctx: Context): void {
  observeWriter(state, update.key, update.effect);
  applyUpdate(state, update);
  noteLoser(state, update.key, update.effect, ctx);
  ctx.disk.append(UPDATES_FILE, update);
  ctx.disk.put(update.key);
  state.storage.isDirty = true;
}

/**
 * Applies an update in memory. Also records its result, so that a retry of a request executed by another replica is
 * deduplicated here.
 */
function applyUpdate(state: MultiLeaderState, update: Update): void {
  const { operationBased, contents, sessions } = state;
  const { origin, key, effect, session, id, answer } = update;
  while (operationBased.logs.length <= origin) operationBased.logs.push(createAppendList());
  pushTo(operationBased.logs[origin]!, update);
  const stored = contentOf(state, key);
  const content = typeOf(state).effect(stored, effect);
  if (
    state.options.bug === "remove-by-value" &&
    !isDeepEqual(content, DATA_TYPES["or-set"].effect(stored, effect))
  )
    triggersBug(state, "remove-by-value");
  contents.set(key, content);
  if (id > (sessions.get(session)?.id ?? 0)) sessions.set(session, { id, value: answer });
}
