import type * as z from "zod";
import type { NodeId, Operation, Program } from "../runtime/index.ts";

/** A workload kind: its scenario schema and a factory for its clients. */
export interface WorkloadKind<O = unknown> {
  /** The value of `workload.kind`. */
  readonly name: string;
  /** A one-sentence description for the reference. */
  readonly says: string;
  /** A strict object schema. Its `kind` is a literal, which is optional only for the first kind in the registry. */
  readonly schema: z.ZodType<O>;
  /** The schemas of the operations that a fault plan can issue at a client. Each is an object identified by its key. */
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
   * The number of clients in other workloads: those that precede this one, and the total. Sessions and written values
   * are unique across all clients.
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
