import type * as z from "zod";
import type { NodeId, Operation, Program } from "../runtime/index.ts";

/** A workload kind: its scenario schema and a factory for its clients. */
export interface WorkloadKind<O = unknown> {
  /** The value of `workload.kind`. */
  readonly name: string;
  /** A one-sentence description for the reference. */
  readonly description: string;
  /** A strict object schema. Its `kind` is a literal, which is optional only for the first kind in the registry. */
  readonly schema: z.ZodType<O>;
  /**
   * Schemas of the operations that the scenario's `faults` list can issue at a client. Each operation is an object
   * whose key is the operation's name, such as `{ read: x }`.
   */
  readonly operations: Readonly<Record<string, z.ZodObject>>;
  /** Converts a value that matches one of `operations` to an operation. */
  toOperation(form: object): Operation;
  clientNames(options: O): readonly string[];
  /** Validates combinations of parsed options. Paths are relative to `workload`. */
  problems(options: O, surroundings: WorkloadContext): readonly WorkloadProblem[];
  /** Builds the clients in order. Called only with valid options. */
  build(options: O, surroundings: WorkloadContext): readonly BuiltClient[];
}

export interface WorkloadContext {
  /** The number of clients in earlier groups that call the same system. Default: 0. */
  readonly earlierCallers?: number;
  /** The replicas that the clients call, in order. */
  readonly nodeIds: ReadonlyMap<string, NodeId>;
  /** The discovery nodes. Omitted if clients find the replica themselves. */
  readonly discovery?: readonly NodeId[];
  /** Whether the replicas are interchangeable and have no leader. Default: false. */
  readonly areAlike?: boolean;
  /** Whether the replicas accept `Cancel` messages. Default: false. */
  readonly canCancel?: boolean;
  /**
   * The clients that belong to other workloads. `before` is the number that precede this workload's clients, and
   * `count` is the total. Both are needed to keep sessions and written values unique across all clients.
   */
  readonly others?: { readonly before: number; readonly count: number };
  /** The end of the run, in microseconds. */
  readonly untilUs: number;
}

export interface WorkloadProblem {
  readonly path: readonly (string | number)[];
  /** Whether the error is reported at the key rather than at its value. */
  readonly atKey?: boolean;
  readonly problem: string;
  readonly found?: string;
  readonly accepted?: readonly string[];
  /** The valid names, from which the closest is suggested for a misspelling. */
  readonly names?: readonly string[];
}

export interface BuiltClient {
  readonly name: string;
  readonly program: Program;
  readonly options: unknown;
}
