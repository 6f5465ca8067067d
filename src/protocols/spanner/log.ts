import {
  followSync,
  takeSynced,
  type ClientRequest,
  type Context,
  type MicroOperation,
  type NodeId,
  type SyncedSteps,
} from "../../runtime/index.ts";
import type { Write } from "./messages.ts";

/**
 * The records that a node must not forget, in one file. At most one sync is under way; records written meanwhile share the next.
 * A record that something depends on names what follows when it is durable.
 */
export type LogState = SyncedSteps<Due>;

/** The step that follows when a record is durable. */
export interface Due {
  readonly what: "prepared" | "applied" | "decided" | "aborted";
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
  /** This shard let a prepared transaction go. */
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
  /** All shards have applied what was decided. */
  | { readonly do: "finish"; readonly id: number }
  | { readonly do: "abort"; readonly session: number; readonly request: number };

/** Adds a record; `due` follows when it is durable. Without one it costs no sync: losing it only costs a question. */
export function append(log: LogState, record: LogRecord, due: Due | undefined, ctx: Context): void {
  ctx.disk.append(LOG_FILE, record);
  if (due === undefined) return;
  followSync(log, due, ctx, tokenOf);
}

/** True while this is to follow from a record that is not durable yet. */
export function isDue({ unsynced, syncing }: LogState, what: Due["what"], id: number): boolean {
  const isIt = (due: Due): boolean => due.id === id && due.what === what;
  return unsynced.some(isIt) || syncing.some(isIt);
}

/** The sync under way has completed; what follows from it. */
export function onSynced(log: LogState, ctx: Context): readonly Due[] {
  return takeSynced(log, ctx, tokenOf);
}

const tokenOf = (): number => 1;
