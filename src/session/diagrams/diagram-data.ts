/** The contents of a run's architecture and sequence diagrams, as plain data. */
import type { DisplayKind } from "../../runtime/index.ts";

export interface RunDiagrams {
  readonly architecture: Architecture;
  /** A successful request, then one that was retried or failed. Either is absent if none was found. */
  readonly sequences: readonly RequestSequence[];
}

/** The client groups and systems at the start of a run, without controllers. */
export interface Architecture {
  readonly containers: readonly Container[];
  /** Distinct calls, by index in `containers`. */
  readonly calls: readonly { readonly from: number; readonly to: number }[];
}

/** A client group, a system, or all shards of a system. */
export interface Container {
  readonly name: string;
  readonly kind: DisplayKind | "clients";
  /** The program, or the workload of a client group. */
  readonly program: string;
  /** The number of clients or replicas, in all shards together. */
  readonly count: number;
  /** The number of those replicas that are initially down. */
  readonly spares: number;
  readonly shards?: number;
  /** Whether a program adds this system for its own use, such as the brokers of a stream. */
  readonly isCompanion?: boolean;
}

export interface RequestSequence {
  readonly kind: "successful" | "troubled";
  readonly startUs: number;
  readonly endUs: number;
  readonly error: string | undefined;
  /** The names of the nodes. The first is the client. */
  readonly participants: readonly string[];
  readonly steps: readonly SequenceStep[];
  /** The number of calls and messages that are left out for lack of space. */
  readonly omitted: number;
}

/** `par`, `and` and `end` delimit branches that overlap in time. */
export type SequenceStep = SequenceMessage | { readonly kind: "par" | "and" | "end" };

export interface SequenceMessage {
  /**
   * - `call` and `response`: an RPC.
   * - `message`: a protocol message between the replicas of a system.
   * - `lost`: a call or message that the network drops.
   * - `note`: a call that ends without a response, at its caller.
   */
  readonly kind: "call" | "response" | "message" | "lost" | "note";
  /** Indexes of participants. */
  readonly from: number;
  readonly to: number;
  readonly text: string;
  /** The time since the start of the request: of the arrival for a response, and otherwise of the send. */
  readonly afterUs: number;
}
