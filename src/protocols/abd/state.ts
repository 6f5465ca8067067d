import * as z from "zod";
import type { PersistentMap } from "../../base/index.ts";
import {
  duration,
  positiveDuration,
  type ClientRequest,
  type ClientResponse,
  type NodeId,
  type Value,
} from "../../runtime/index.ts";
import type { BugEvidence } from "../bug.ts";

/**
 * Injectable bugs.
 *
 * - `no-write-back`: a read returns its result without first writing it to a majority.
 * - `minority-quorum`: one reply fewer than a majority counts as a quorum.
 */
const BUGS = ["none", "no-write-back", "minority-quorum", "acknowledge-before-sync"] as const;

export interface AbdOptions {
  /** Time between retransmissions to nodes that have not replied, in microseconds. */
  readonly retransmitIntervalUs: number;
  /** Time after which the coordinator drops a call without responding to the client, in microseconds. */
  readonly operationTimeoutUs: number;
  readonly bug: (typeof BUGS)[number];
}

/** Schema of the `abd` options in a scenario. */
export const abdOptions = z
  .strictObject({
    retransmitInterval: positiveDuration
      .prefault("100ms")
      .describe("Time between retransmissions in a phase that does not yet have replies from a majority."),
    operationTimeout: duration
      .prefault("10s")
      .describe("Time after which the coordinator abandons an operation without responding to the client."),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ retransmitInterval, operationTimeout, bug }): AbdOptions => ({
    retransmitIntervalUs: retransmitInterval,
    operationTimeoutUs: operationTimeout,
    bug,
  }));

/**
 * The state of a node, as plain data. A node stores a copy of every key and coordinates the operations that clients
 * send to it.
 */
export interface AbdState {
  readonly options: AbdOptions;
  readonly observed: BugEvidence;
  readonly copies: PersistentMap<string, Version>;
  /** Operations that this node is coordinating, by call number. */
  readonly calls: Map<number, Call>;
  /**
   * The latest call number. It counts up from 0, or from a random number after a crash, so a late reply cannot match a
   * later call.
   */
  lastCall: number;
  /** The latest operation of each session on this node, with its response if it has completed. */
  readonly sessions: PersistentMap<number, Session>;
  /** Acknowledgments that are waiting for an fsync, oldest first. */
  readonly syncing: PendingAck[];
  syncs: number;
}

/** One read or write that this node coordinates. */
export interface Call {
  readonly request: ClientRequest;
  readonly client: NodeId;
  /** The time at which this node began coordinating the read or write, on its own clock, in microseconds. */
  readonly startUs: number;
  phase: "query" | "update";
  /**
   * Nodes that have replied in this phase. In the update phase, the coordinator adds itself to this list when its own
   * write is durable.
   */
  responded: NodeId[];
  /** The newest version found in the query phase, then the version being written. */
  version: Version;
}

export interface Session {
  readonly id: number;
  /** The response. Absent while the operation is in flight, and permanently if a crash interrupted it. */
  readonly response?: ClientResponse;
}

/** An acknowledgment that is due when the fsync numbered `sync` completes. */
export interface PendingAck {
  readonly sync: number;
  readonly call: number;
  /**
   * The node that coordinates the operation and is waiting for this acknowledgment that the value is durable. It may be
   * this node itself.
   */
  readonly to: NodeId;
}

/** A value and its tag. Tags are ordered by `number`, then `writer`, then `call`. */
export interface Version {
  readonly number: number;
  readonly writer: NodeId;
  /**
   * The number that the writing node gave this operation. A node numbers the reads and writes that it coordinates
   * consecutively. This breaks the tie when two concurrent writes from one node choose the same tag number.
   */
  readonly call: number;
  readonly value: Value;
}

/** The version of a key that was never written. */
export const INITIAL_VERSION: Version = { number: 0, writer: -1, call: 0, value: null };

export function isNewer(a: Version, b: Version): boolean {
  if (a.number !== b.number) return a.number > b.number;
  return a.writer !== b.writer ? a.writer > b.writer : a.call > b.call;
}
