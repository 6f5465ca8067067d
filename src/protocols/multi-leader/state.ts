import type { AppendList, PersistentMap } from "../../base/index.ts";
import type { NodeId, Value } from "../../runtime/index.ts";
import type { HybridStamp } from "../timestamps/hybrid.ts";
import type { BugEvidence } from "../bug.ts";
import type { AnyMessage, Update } from "./messages.ts";
import type { MultiLeaderOptions } from "./options.ts";

/** One replica: plain data. */
export interface MultiLeaderState {
  readonly options: MultiLeaderOptions;
  readonly self: NodeId;
  /** For `untriggeredOptions` only. */
  readonly observed: BugEvidence & { hasSeveralWriters?: true; hasRedirected?: true };
  /** The content of each key, in the form of its data type; contents are never changed, only replaced. */
  readonly contents: PersistentMap<string, unknown>;
  /** The newest request of each session that was carried out, and its answer. */
  readonly sessions: PersistentMap<number, Answered>;
  /** This replica's own updates so far. */
  count: number;
  /** Of the last write, or what was heard since; by the clock of the options. */
  clock: HybridStamp;
  /** The clocks of the others, as far as they were heard; only with `maxSkew`. */
  readonly leads?: Map<NodeId, Lead>;
  /** Rounds of gossip so far; they go to the peers in turn. */
  rounds: number;
  readonly storage: Storage;
  readonly byOperation: ByOperation;
  readonly byState: ByState;
}

/** Two clocks, µs. Each lead is less than the true one by a message's delay. */
export interface Lead {
  /** The peer's lead over this replica, as seen here. */
  readonly theirsUs: number;
  /** This replica's lead over the peer, as the peer saw it. */
  readonly oursUs: number;
}

export interface Answered {
  readonly id: number;
  readonly value: Value;
}

/** Operation-based replication. */
export interface ByOperation {
  /** Every update that was delivered here, by its origin: the n-th has count n + 1. */
  readonly logs: AppendList<Update>[];
  /** Updates that came before one that they depend on. */
  readonly waiting: Update[];
}

/** State-based replication. */
export interface ByState {
  /** Rises with every change of a content; survives a crash as far as it was ever sent. */
  version: number;
  /** For each key the version of its last change. */
  readonly changed: PersistentMap<string, number>;
  /** The version that each replica has acknowledged, by its id: 0 ≤ acknowledged ≤ version. */
  readonly acknowledged: number[];
}

/** Messages and writes that wait for the disk. */
export interface Storage {
  issued: number;
  completed: number;
  /** There are writes that no sync covers. */
  isDirty: boolean;
  outbox: { readonly sync: number; readonly to: NodeId; readonly message: AnyMessage }[];
}
