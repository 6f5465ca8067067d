import type * as z from "zod";
import { PersistentMap, type RateCurve } from "../base/index.ts";
import { callRandom, retryBackoffUs, type LatencyBreakdown, type EdgeOptions } from "../rpc/index.ts";
import type { Distribution, NodeId, Operation, Program } from "../runtime/index.ts";
import type { Value } from "../history/index.ts";

/** A client workload, in the engine's units. */
export interface Workload {
  /** The number of clients in the scenario, including those that share a node. */
  readonly clients: number;
  readonly arrivals: Arrivals;
  readonly generator: OperationGenerator;
  /** Operations are generated in [`fromUs`, `untilUs`) on the monotonic clock. */
  readonly fromUs: number;
  readonly untilUs: number;
  readonly steps: readonly Step[];
  /** Whether clients look up the nodes to call in a registry. */
  readonly hasResolver?: boolean;
  /** Whether clients subscribe to a service discovery system, which tells them which node to send requests to. */
  readonly hasDirectory?: boolean;
}

/**
 * The arrival process of a client's operations.
 *
 * - `closed`: the next operation starts a think time after the previous one completes.
 * - `open`: operations start independently of earlier ones, so several may be in flight.
 * - `none`: only scripted operations.
 */
export type Arrivals =
  | { readonly kind: "closed"; readonly thinkTime: Distribution }
  | {
      readonly kind: "open";
      readonly gap: Distribution;
      /**
       * Set if the delays between operations are computed from the rate curve in `LoadShape.rate`. That is needed if
       * the rate varies over time, or is so high that rounding each delay to whole microseconds would distort it.
       *
       * `gap` then has a mean of 1 s and supplies only a random factor. For example, a sample of 1.5 s means 1.5 times
       * the mean delay, which is 15 ms at 100 operations per second. If the rate changes during the wait, the rest of
       * the wait shrinks or stretches to match.
       */
      readonly followsCurve?: true;
    }
  | { readonly kind: "none" };

/**
 * Above this rate, in operations per client per microsecond, rounding Poisson interarrival times to whole microseconds
 * would change the rate by more than 0.05%.
 */
export const MAX_ROUNDED_RATE = 0.1;

/**
 * The operation generator of a workload kind. An operation without a single key, such as a transaction, has the empty
 * string as its key.
 */
export interface OperationGenerator {
  /**
   * Generates the next operation. It must consume the same random numbers regardless of earlier responses. That way,
   * runs of a scenario that differ in their faults or store settings still get the same load. Only the operation's
   * value may depend on earlier results.
   */
  draw(random: () => number, memory: ClientMemory): DrawnOperation;
  /**
   * Returns the new value for the compare-and-set of a read-modify-write. The function is defined only if the workload
   * generates read-modify-writes.
   */
  readonly freshValue?: (memory: ClientMemory) => Value;
  /** Whether the operation has no side effects, so that a missing response counts as a definite failure. */
  isReadOnly(operation: Operation): boolean;
  /**
   * Returns the key's value after a successful operation, as far as the client knows. Defined only if `draw` calls
   * `lastSeen`.
   */
  readonly resultOf?: (operation: Operation, response: Value) => Value;
}

/**
 * A generated operation. If `isUpdate` is set, it is the read of a read-modify-write, and the client follows it with a
 * compare-and-set.
 */
export interface DrawnOperation extends Operation {
  readonly isUpdate?: true;
}

/** The client state that an operation generator can use. */
export interface ClientMemory {
  /** The index among all clients. */
  readonly index: number;
  readonly clients: number;
  /** The number of unique values generated. */
  written: number;
  /** The number of operations generated. */
  drawn: number;
  /** The last value seen for each key of the current generation of keys, and of the generation before it. */
  seen: PersistentMap<string, Value> | undefined;
  seenEarlier: PersistentMap<string, Value> | undefined;
}

/** The number of keys in a generation. A client remembers at least this many, and at most twice as many. */
const REMEMBERED_KEYS = 4_096;

/** Returns the value that a client last saw for a key, or null if it has not seen the key or has forgotten it. */
export function lastSeen({ seen, seenEarlier }: ClientMemory, key: string): Value {
  const value = seen?.get(key);
  return value === undefined ? (seenEarlier?.get(key) ?? null) : value;
}

export function remember(memory: ClientMemory, key: string, value: Value): void {
  if (value === null && lastSeen(memory, key) === null) return;
  if (memory.seen === undefined || (memory.seen.size === REMEMBERED_KEYS && !memory.seen.has(key))) {
    memory.seenEarlier = memory.seen;
    memory.seen = new PersistentMap();
  }
  memory.seen.set(key, value);
}

/** The most clients in a group that each have their own node. The clients of a larger group share one node. */
export const MAX_CLIENT_NODES = 2_000;

/** The most clients in a group. */
export const MAX_CLIENTS = 1_000_000;

/** Returns an integer greater than `above` that is unique across all clients. */
export function freshNumber(memory: ClientMemory, above: number): number {
  return above + 1 + memory.index + memory.clients * memory.written++;
}

/** A scripted operation. */
export interface Step extends Operation {
  /**
   * When the client issues the operation, in microseconds after the client starts, as measured by its monotonic clock.
   */
  readonly atUs: number;
  readonly client: number;
}

/** The settings of one client node, which a scenario can override individually. */
export interface ClientOptions extends EdgeOptions {
  /** The index among all clients. It is also the ID of the client's first session. */
  readonly index: number;
  /**
   * Set if several clients, called users, share the node. Their names are `prefix` followed by 1 to `count`, and their
   * indexes start at `index`.
   */
  readonly users?: { readonly count: number; readonly prefix: string };
  /** The service discovery nodes that announce which node to call. Used if `target` is `named`. */
  readonly directory?: readonly NodeId[];
  /** The tenant and priority sent with each request. */
  readonly tenant?: string;
  readonly priority?: number;
  /** The maximum number of generated operations, in total over the node's users. */
  readonly limit: number;
  /** The fraction of requests that must succeed within `sloLatencyUs`, if that is set. Used only by metrics. */
  readonly slo?: number;
  readonly sloLatencyUs?: number;
  /**
   * The request rate that the client's whole group is assumed to have had before the run began, per microsecond. Only
   * metrics use it: the windows of error budgets and burn-rate alerts reach back to before time 0.
   */
  readonly priorRate?: number;
  /** With constant arrivals: the fraction of an interarrival time before the first operation, in (0, 1]. Default: 1. */
  readonly phase?: number;
  /** The shape of the client's load. Undefined if the client only follows a script. */
  readonly load?: LoadShape;
}

/** A closed loop, or an open loop whose rate may follow a curve. */
export interface LoadShape {
  /** The time between a response and the next request. Present only in a closed loop. */
  readonly thinkTime?: Distribution;
  /** The time at which the client starts sending, in microseconds. */
  readonly fromUs: number;
  /** The time at which the client stops sending, in microseconds, or undefined if it never stops. */
  readonly untilUs: number | undefined;
  /** This node's portion of the open-loop rate. */
  readonly rate?: RateCurve;
  /** The operation weights, or undefined if the workload has a fixed sequence. */
  readonly mix: Readonly<Record<string, number>> | undefined;
}

/**
 * A read-modify-write under optimistic concurrency control (Kung & Robinson 1981). The client reads a key and replaces
 * its value with a compare-and-set. After a conflict, it backs off and starts over. Each request is a separate
 * operation in the history.
 */
export interface Update {
  /** Identifies this read-modify-write. It is unique across all clients. */
  readonly id: number;
  /** The time at which the first read of this read-modify-write began, in microseconds on the monotonic clock. */
  readonly startUs: number;
  /** The latency breakdown of the operations completed so far. */
  readonly latency: LatencyBreakdown;
  readonly key: string;
  /** The user of the node that makes the update. */
  readonly user: number;
  /**
   * Random numbers that select the target node and the backoff jitter. They are drawn once, when the read-modify-write
   * begins, and reused for all of its reads and compare-and-sets.
   */
  readonly node: number;
  readonly jitter: number;
  /** The number of failed compare-and-sets. */
  conflicts: number;
  /** The last backoff, in microseconds. */
  lastBackoffUs: number;
}

/**
 * Returns the backoff after a conflict in microseconds, or -1 to abandon the update. Uses the client's retry settings.
 * `conflicts` must be at least 1.
 */
export function conflictBackoffUs(
  { policy, ordinal }: ClientOptions,
  { conflicts, lastBackoffUs, jitter }: Update,
  id: number,
): number {
  const spread = callRandom(jitter, ordinal, id, 1);
  if (policy.retry === undefined || conflicts >= policy.retry.maxAttempts) return -1;
  return retryBackoffUs(
    policy.retry,
    conflicts,
    false,
    lastBackoffUs,
    spread,
    callRandom(jitter, ordinal, id, 2),
  );
}

/** A workload kind: its scenario schema and a factory for its clients. */
export interface WorkloadKind<O = unknown> {
  /** The value of `workload.kind`. */
  readonly name: string;
  /** A one-sentence description of this workload kind, for the reference documentation. */
  readonly description: string;
  /** A strict object schema. Its `kind` is a literal, which is optional only for the first kind in the registry. */
  readonly schema: z.ZodType<O>;
  /**
   * Schemas of the operations that the scenario's `faults` list can issue at a client. Each operation is an object
   * whose key is the operation's name, such as `{ read: x }`.
   */
  readonly operations: Readonly<Record<string, z.ZodObject>>;
  /** The operations that a store receives, if some of `operations` are sent under another name. */
  readonly sentOperations?: readonly string[];
  /**
   * Converts an operation as written in a scenario, such as `{ read: x }`, to the engine's representation. `form` must
   * match one of the schemas in `operations`.
   */
  toOperation(form: object): Operation;
  /** Returns the names of the client nodes. */
  clientNames(options: O): readonly string[];
  /**
   * Returns the errors in combinations of parsed options. Each error's `path` locates the offending setting, relative
   * to the scenario's `workload` section.
   */
  problems(options: O, surroundings: WorkloadContext): readonly WorkloadProblem[];
  /** Builds the clients in order. Called only with valid options. */
  build(options: O, surroundings: WorkloadContext): readonly BuiltClient[];
}

export interface WorkloadContext {
  /**
   * The number of clients that call the same system and belong to client groups listed before this one in the scenario.
   * Default: 0.
   *
   * This group's clients are numbered from here on. A client's number varies its backoff jitter and, with the target
   * `sticky`, its initial replica.
   */
  readonly earlierCallers?: number;
  /**
   * The node IDs of the replicas that the clients call, keyed by replica name. The map iterates in the order in which
   * the scenario defines the replicas.
   */
  readonly nodeIds: ReadonlyMap<string, NodeId>;
  /**
   * The nodes of the service discovery system that tells the clients which replica to send requests to. Omitted if the
   * clients choose a replica themselves.
   */
  readonly discovery?: readonly NodeId[];
  /** Set if the clients look up the replicas in a registry. */
  readonly resolver?: EdgeOptions["resolver"];
  /**
   * Whether the system that the clients call has no leader, so that any replica can serve a request. If so, clients
   * pick a random replica by default instead of following leader hints. Default: false.
   */
  readonly areAlike?: boolean;
  /** The key under `services` of the system that the clients call. Undefined in a scenario with a single system. */
  readonly system?: string | undefined;
  /**
   * Counts of the clients that belong to the scenario's other workloads. `count` is the number of those clients, and
   * `before` is how many of them precede this workload's clients. Both are needed to keep sessions and written values
   * unique across all clients.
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
