import { PersistentMap, valuesOf } from "../../base/index.ts";
import type { Context, Durable } from "../../runtime/index.ts";
import { acquire, createLockTable } from "../lock-table.ts";
import { recordOutcome, stepsOf } from "../multi-version/requests.ts";
import { triggersBug } from "../bug.ts";
import { LOG_FILE, type LogRecord } from "./log.ts";
import type { CoordinatedTransaction, SpannerOptions, SpannerState } from "./state.ts";
import { apply, createParticipation, sendPrepared } from "./participant.ts";
import { committedOutcomeOf, timeAt, awaitCommitTimestamp } from "./two-phase-commit.ts";

export function start(options: SpannerOptions, ctx: Context): SpannerState {
  ctx.annotate("role", "shard", 0);
  return {
    options,
    observed: {},
    self: ctx.self,
    index: ctx.index,
    replicas: ctx.replicas,
    shard: {
      versions: new PersistentMap(),
      locks: createLockTable(),
      participations: new Map(),
      lastTimestamp: 0,
      promised: 0,
      blocked: [],
      newest: undefined,
    },
    coordinated: new Map(),
    readers: new Map(),
    ended: new PersistentMap(),
    lastIdTime: Number.MIN_SAFE_INTEGER,
    lastNumber: 0,
    log: { unsynced: [], syncing: [] },
    inbox: [],
    commits: 0,
    aborts: 0,
  };
}

/**
 * Recovers from the log after a crash. Applied writes are restored. Prepared transactions reacquire their locks and
 * query their outcome. Decided transactions repeat commit wait, because the client may not have received its response.
 */
export function restart(durable: Durable, ctx: Context, options: SpannerOptions): SpannerState {
  const state = start(options, ctx);
  const log = durable.files[LOG_FILE];
  for (const record of log === undefined ? [] : (valuesOf(log) as LogRecord[])) replay(state, record);
  restoreReadPromise(state, ctx);
  for (const part of state.shard.participations.values()) {
    for (const key of part.reads) acquire(state.shard.locks, key, part.id, "shared");
    for (const [key] of part.writes) acquire(state.shard.locks, key, part.id, "exclusive");
    sendPrepared(state, part, ctx);
  }
  for (const transaction of state.coordinated.values()) awaitCommitTimestamp(state, transaction, ctx);
  return state;
}

/**
 * Sets `shard.promised` after a restart, so that new transactions get higher timestamps than all reads served before
 * the crash. The crash lost the timestamps of those reads, so an upper bound is used: `TT.now().latest` plus twice the
 * clock uncertainty ε.
 *
 * For example, suppose that ε is 4 ms, all clocks are within ε of true time, and true time is 100 ms:
 * - The fastest clock reads at most 104 ms. A read's timestamp is the clock reading plus ε, so it is at most 108 ms.
 * - This shard's `TT.now().latest` is at least 100 ms, so adding 2ε gives at least 108 ms.
 */
function restoreReadPromise(state: SpannerState, ctx: Context): void {
  state.shard.promised = timeAt(state, ctx).latest + 2 * state.options.clockUncertaintyUs;
}

function replay(state: SpannerState, record: LogRecord): void {
  const { shard } = state;
  switch (record.do) {
    case "prepare": {
      if (triggersBug(state, "forget-prepared")) return;
      const { reads, writes, timestamp } = record;
      const part = createParticipation(state, record.id);
      shard.participations.set(
        record.id,
        Object.assign(part, { phase: "prepared", reads, writes, timestamp }),
      );
      recordId(state, record.id);
      shard.lastTimestamp = Math.max(shard.lastTimestamp, timestamp);
      return;
    }
    case "apply":
      apply(shard, shard.participations.get(record.id)?.writes ?? [], record.timestamp);
      shard.participations.delete(record.id);
      return;
    case "drop":
      shard.participations.delete(record.id);
      return;
    case "decide":
      state.coordinated.set(record.id, decidedOf(state, record));
      recordId(state, record.id);
      return;
    case "finish":
      replayFinish(state, record.id);
      return;
    case "abort":
      recordOutcome(state.ended, { session: record.session, id: record.request });
  }
}

function decidedOf(
  state: SpannerState,
  record: Extract<LogRecord, { do: "decide" }>,
): CoordinatedTransaction {
  const { id, timestamp, shards, client, request, results } = record;
  return {
    id,
    number: ++state.lastNumber,
    client,
    request,
    steps: stepsOf(request) ?? [],
    results: [...results],
    readValues: new Map(),
    writes: new Map(),
    touched: [...shards],
    phase: "waiting",
    missing: shards,
    timestamp,
  };
}

function replayFinish(state: SpannerState, id: number): void {
  recordOutcome(state.ended, committedOutcomeOf(state.coordinated.get(id)!));
  state.coordinated.delete(id);
}

/** Records a recovered transaction ID, so that new IDs keep increasing even if the clock was stepped back. */
function recordId(state: SpannerState, id: number): void {
  state.lastIdTime = Math.max(state.lastIdTime, Math.floor(id / state.replicas.length));
}
