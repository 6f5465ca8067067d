import type { AppendList, PersistentMap } from "../../base/index.ts";
import type { ClientRequest, NodeId, WrittenValue } from "../../runtime/index.ts";
import type { LamportStamp } from "../timestamps/lamport.ts";
import type { CausalOptions } from "./options.ts";
import type { Write } from "./messages.ts";

/** The state of a replica: plain data. Arrays over replicas are indexed by position in the group, as is the origin of a write. */
export interface CausalState {
  readonly options: CausalOptions;
  /** For `untriggeredOptions` only. */
  readonly observed: {
    /** A write arrived before one that it depends on, or a read came while a received write was not yet durable. */
    hasEarlyWrite?: true;
    hasConflict?: true;
    /** A write from a session with a token was applied. */
    hasSessionWrite?: true;
    hasFullBatch?: true;
  };
  /** Position of this replica in `replicas`. */
  readonly index: number;
  readonly replicas: readonly NodeId[];
  /** By origin: its writes without a gap; number k stands at place k − 1. */
  readonly logs: readonly AppendList<Write>[];
  /** By origin: writes that overtook an earlier one on the way, by number. Gone after a crash. */
  readonly early: readonly Map<number, Write>[];
  /** By origin: the number of entries of its log on this disk. durable ≤ length of the log */
  readonly durable: number[];
  /** By origin: the number of its writes that can be read here (`val_ts` of lazy replication). visible ≤ durable */
  readonly visible: number[];
  /** Lengths of the logs when the sync under way was issued; null when none is. */
  syncing: readonly number[] | null;
  /** Lamport clock: no stamp that this replica has heard of is greater. */
  clock: number;
  readonly store: PersistentMap<string, Version>;
  /** Of each session with a token, the id of its newest write that was applied; kept with `conflicts: arrival` only. */
  readonly applied: PersistentMap<number, number>;
  /** The newest write that each session had this replica take: a copy of its request is not another write. */
  readonly taken: PersistentMap<number, Taken>;
  /** Clients whose writes are on their way to the disk, oldest first. */
  unanswered: Asked[];
  /** Requests of sessions that have seen what is not visible here yet. */
  waiting: WaitingRequest[];
  /** Requests that ever waited; also the key of the last one's timer. */
  waits: number;
}

export interface Version extends WrittenValue {
  readonly stamp: LamportStamp;
}

export interface Taken {
  readonly id: number;
  readonly number: number;
}

export interface Asked {
  readonly client: NodeId;
  readonly request: ClientRequest;
  /** Of the write that this replica made of it. */
  readonly number: number;
}

export interface WaitingRequest {
  readonly client: NodeId;
  readonly request: ClientRequest;
  readonly timer: number;
}
