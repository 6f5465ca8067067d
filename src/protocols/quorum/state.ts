import type { DenseMap, PersistentMap } from "../../base/index.ts";
import type { NodeId, SyncQueue, Value } from "../../runtime/index.ts";
import type { BugEvidence } from "../bug.ts";
import type { Copy } from "./copies.ts";
import type { MerkleTree } from "./merkle-tree.ts";
import type { WriteReply, HandoffReply } from "./messages.ts";
import type { QuorumOptions } from "./options.ts";
import type { Placement } from "./placement.ts";

/** One node: replica of some keys, coordinator of whatever clients ask of it. Plain data. */
export interface QuorumState {
  readonly options: QuorumOptions;
  readonly observed: BugEvidence;
  readonly self: NodeId;
  readonly placement: Placement;
  /** The number of restarts: durable before it coordinates a write again. */
  readonly incarnation: number;
  /** Lamport's clock; otherwise the last time it gave to a version. */
  clock: number;

  /** Copies of the keys of which it is a home. */
  readonly copies: PersistentMap<string, Copy>;
  /** Copies that it keeps for others, by owner, then by key. No owner without keys. */
  readonly hints: Map<NodeId, PersistentMap<string, Copy>>;
  readonly storage: Storage;
  /** Deletions that it is to forget; none where they are remembered for ever. */
  readonly tombstones?: Tombstones;
  /** Over the keys shared with another node, where this one holds any; empty without anti-entropy. */
  readonly trees: Map<NodeId, MerkleTree>;

  /** Nodes that did not answer in time and have not been heard since. */
  readonly suspects: Set<NodeId>;
  /** Operations begun as their coordinator, in this incarnation. */
  begun: number;
  /** Under way, by number, oldest first. */
  readonly pending: Map<number, Pending>;
  /** The key whose copy changed last; "" at first. For those who watch. */
  changedKey: string;
}

interface Tombstones {
  /** Of this incarnation so far; the last one's timer has this key. */
  count: number;
  /** The key that was deleted, and the time of the version that says so. */
  readonly byTimer: DenseMap<readonly [key: string, time: number]>;
}

/** An operation that this node coordinates, until all its slots have answered or been given up. */
export type Pending = PendingWrite | PendingRead;

interface Slots {
  readonly client: NodeId;
  readonly session: number;
  readonly id: number;
  readonly key: string;
  readonly token: Value | undefined;
  /** Slot k is the k-th home. */
  readonly homes: readonly NodeId[];
  /** The stand-in of each home, `NOBODY` for a home without one; empty as long as no home has one. */
  standIns: NodeId[];
  /** Slots that have answered: bit k for slot k, and how many. */
  answered: number;
  answers: number;
  /** The client has its answer, or never will. */
  isDone: boolean;
  /** The first timeout has passed: who is asked now is asked last. */
  isLate: boolean;
}

export interface PendingWrite extends Slots {
  readonly kind: "write";
  readonly copy: Copy;
}

export interface PendingRead extends Slots {
  readonly kind: "read";
  /** All answers together. */
  merged: Copy | undefined;
  /** The answers, each with its node. */
  readonly replies: { readonly node: NodeId; readonly copy: Copy | null }[];
}

/** Writes on their way to the disk. */
export interface Storage extends SyncQueue {
  /** Acknowledgements that wait for a sync, this node's own included. */
  outbox: { readonly sync: number; readonly to: NodeId; readonly message: WriteReply | HandoffReply }[];
}

export const NOBODY = -1;

/** More operations than a node ever coordinates between two restarts; also what a timer's key can hold. */
const OPERATIONS = 0x40000000;

/** Unique for ever: an answer to an operation of before a crash is not taken for one of after it. */
export function operationNumber({ incarnation }: QuorumState, count: number): number {
  return incarnation * OPERATIONS + count;
}

export function countOf(operation: number): number {
  return operation % OPERATIONS;
}

/** Its name in versions: another one after each restart, for a restart loses what was in memory only. */
export function coordinatorName({ self, incarnation, placement }: QuorumState): number {
  return placement.nodes.indexOf(self) + incarnation * placement.nodes.length;
}
