import type * as z from "zod";
import type { NodeId, Operation, Program } from "../runtime/index.ts";

/** A kind of workload: what its part of a document looks like, and the clients that it makes. */
export interface WorkloadKind<O = unknown> {
  /** Value of `workload.kind`. */
  readonly name: string;
  /** One sentence for the reference. */
  readonly says: string;
  /** A strict object; its `kind` is a literal, optional in the first kind of the registry only. */
  readonly schema: z.ZodType<O>;
  /** Operations that a fault plan can issue at one of its clients: forms of a map, distinguished by their key. */
  readonly operations: Readonly<Record<string, z.ZodObject>>;
  /** One of these forms, as its clients take it. */
  toOperation(form: object): Operation;
  clientNames(options: O): readonly string[];
  /** Problems of options that were read but contradict each other, with their path below `workload`. */
  problems(options: O, surroundings: Surroundings): readonly WorkloadProblem[];
  /** The clients in order; called only with options that have no problem. */
  build(options: O, surroundings: Surroundings): readonly BuiltClient[];
}

export interface Surroundings {
  /** Number of clients in earlier groups that call the same system. Default: 0. */
  readonly earlierCallers?: number;
  /** The replicas that the clients call, in order. */
  readonly nodeIds: ReadonlyMap<string, NodeId>;
  /** The nodes that name the replica to ask; none where clients find it themselves. */
  readonly discovery?: readonly NodeId[];
  /** Any of these answers as well as another, and none names a leader; false unless given. */
  readonly areAlike?: boolean;
  /** They take `Cancel`; false unless given. */
  readonly canCancel?: boolean;
  /** Clients of other workloads: those before these, and all. Sessions and written values are unique among all clients. */
  readonly others?: { readonly before: number; readonly count: number };
  /** End of the run, µs. */
  readonly untilUs: number;
}

export interface WorkloadProblem {
  readonly path: readonly (string | number)[];
  /** The place is the key's, not the value's. */
  readonly atKey?: boolean;
  readonly problem: string;
  readonly found?: string;
  readonly accepted?: readonly string[];
  /** Accepted names, where the value found is a misspelt one: the nearest is suggested. */
  readonly names?: readonly string[];
}

export interface BuiltClient {
  readonly name: string;
  readonly program: Program;
  readonly options: unknown;
}
