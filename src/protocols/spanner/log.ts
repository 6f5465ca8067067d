import {
  queueUntilSynced,
  takeSynced,
  type ClientRequest,
  type Context,
  type MicroOperation,
  type NodeId,
  type SyncedSteps,
} from "../../runtime/index.ts";
import type { Write } from "./messages.ts";

/**
 * The state of a node's write-ahead log, which is a single file.
 *
 * At most one fsync is in flight, and records written in the meantime are batched into the next. A record can specify a
 * step to run once it is durable.
 */
export type LogState = SyncedSteps<DeferredStep>;

/** A step to run once a record is durable. */
export interface DeferredStep {
  readonly kind: "prepared" | "applied" | "decided" | "aborted";
  readonly id: number;
}

export const LOG_FILE = "log";

export type LogRecord =
  | {
      readonly do: "prepare";
      readonly id: number;
      readonly reads: readonly string[];
      readonly writes: readonly Write[];
      readonly timestamp: number;
    }
  | { readonly do: "apply"; readonly id: number; readonly timestamp: number }
  /** This shard released a prepared transaction without applying it. */
  | { readonly do: "drop"; readonly id: number }
  | {
      readonly do: "decide";
      readonly id: number;
      readonly timestamp: number;
      readonly shards: readonly NodeId[];
      readonly client: NodeId;
      readonly request: ClientRequest;
      readonly results: readonly MicroOperation[];
    }
  /** All shards have applied the commit. */
  | { readonly do: "finish"; readonly id: number }
  | { readonly do: "abort"; readonly session: number; readonly request: number };

/**
 * Appends a record to the write-ahead log.
 *
 * @param due - The action to take once the record is durable, such as voting after a prepare record. Pass undefined to
 *   skip the fsync. That is safe for the `drop` and `finish` records: if a crash loses one, the node just asks for the
 *   outcome again or resends the commit.
 */
export function append(log: LogState, record: LogRecord, due: DeferredStep | undefined, ctx: Context): void {
  ctx.disk.append(LOG_FILE, record);
  if (due === undefined) return;
  queueUntilSynced(log, due, ctx, tokenOf);
}

/**
 * Returns whether transaction `id` has a log record of the given kind, such as `applied`, that is still waiting for an
 * fsync.
 */
export function isStepPending(
  { unsynced, syncing }: LogState,
  what: DeferredStep["kind"],
  id: number,
): boolean {
  const matches = (due: DeferredStep): boolean => due.id === id && due.kind === what;
  return unsynced.some(matches) || syncing.some(matches);
}

/**
 * Handles a completed fsync. Returns the actions that were deferred until their log records became durable, such as
 * voting after a prepare record.
 */
export function onSynced(log: LogState, ctx: Context): readonly DeferredStep[] {
  return takeSynced(log, ctx, tokenOf);
}

const tokenOf = (): number => 1;
