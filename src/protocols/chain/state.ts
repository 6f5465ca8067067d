import * as z from "zod";
import { positiveDuration, type NodeId } from "../../runtime/index.ts";
import type { ReplicationProgress } from "../replicated-log/replication.ts";
import type { DurableLog } from "../replicated-log/log.ts";
import type { SessionStore } from "../state-machine.ts";
import type { BugEvidence } from "../bug.ts";
import type { Configuration } from "./configuration.ts";

/** Injectable bugs. Each is a single line next to the rule that it breaks. */
const BUGS = ["none", "respond-before-tail", "ignore-lease", "join-without-history"] as const;

export interface ChainOptions {
  readonly heartbeatIntervalUs: number;
  readonly failureTimeoutUs: number;
  readonly reads: "tail" | "any";
  readonly bug: (typeof BUGS)[number];
}

/** Schema of the `chain` options in a scenario. */
export const chainOptions = z
  .strictObject({
    heartbeatInterval: positiveDuration
      .prefault("50ms")
      .describe("Time between a server's heartbeats to the master and to its successor."),
    failureTimeout: positiveDuration
      .prefault("300ms")
      .describe("Time without a heartbeat after which the master removes a server from the chain."),
    reads: z
      .enum(["tail", "any"])
      .default("tail")
      .describe(
        "Which server handles reads. With `any`, a server other than the tail may return stale or unacknowledged values.",
      ),
    bug: z.enum(BUGS).default("none").describe("Deliberate bug to inject, for the checkers to find."),
  })
  .transform(({ heartbeatInterval, failureTimeout, ...rest }): ChainOptions => ({
    heartbeatIntervalUs: heartbeatInterval,
    failureTimeoutUs: failureTimeout,
    ...rest,
  }));

export type ChainState = MasterState | ServerState;

/** The state of the master, which decides the chain's membership and stores no data. */
export interface MasterState {
  readonly kind: "master";
  readonly options: ChainOptions;
  readonly self: NodeId;
  /** The latest configuration decided. */
  configuration: Configuration;
  /** The latest durable configuration. Only this one is sent to servers. */
  published: Configuration;
  /**
   * The members that have reported that they are caught up, meaning that they have copied the chain's existing updates
   * after joining. The master always keeps at least one such member in the chain, because the other members may lack
   * acknowledged updates.
   */
  caughtUp: NodeId[];
}

/** The state of a server, in or out of the chain, as plain data. */
export interface ServerState {
  readonly kind: "server";
  readonly options: ChainOptions;
  readonly self: NodeId;
  readonly master: NodeId;
  /** Flags that record what happened during the run. They are used only to report options that had no effect. */
  readonly observed: BugEvidence & { hasNonTailRead?: true };
  configuration: Configuration;
  /**
   * Whether the server's log contains all updates that were acknowledged to clients before the server joined the chain.
   * Persisted with the configuration.
   */
  isCurrent: boolean;
  /**
   * The log index that this server must reach to be caught up after joining the chain. It is set to the predecessor's
   * last log index when the first `Update` message arrives from the predecessor, and is −1 before that.
   */
  catchUpIndex: number;
  /**
   * The number of the fsync that persists the server's caught-up flag, or 0 until the server reaches `catchUpIndex`.
   * The server counts as caught up once that fsync completes.
   */
  caughtUpSync: number;

  /** The processed updates (`Hist` in the paper). Only durable entries are executed and forwarded. */
  readonly log: DurableLog;
  applied: number;
  machine: SessionStore;
  /** The last index known to match the predecessor's log in this configuration. */
  matched: number;
  /** The last index that the tail has processed. Later entries form the paper's `Sent` list. */
  acknowledged: number;

  /** The successor's replication progress. `round` counts the batches sent to it. */
  progress: ReplicationProgress;
  round: number;

  /** The number of the latest heartbeat sent to the master. It starts at a random value after each restart. */
  lastHeartbeat: number;
  /**
   * The number of the heartbeat that granted the current lease, or 0 if there is no lease. The lease ends when that
   * heartbeat's timer fires.
   */
  leaseHeartbeat: number;
  /**
   * The number of the last heartbeat whose lease timer has fired. A lease runs from the time at which a heartbeat is
   * sent, so it can expire before the master's reply arrives. A late reply to this heartbeat or an earlier one
   * therefore grants no lease.
   */
  expiredHeartbeat: number;
}
