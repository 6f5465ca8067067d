import type * as z from "zod";
import type { ReplicaSlot } from "../node/control.ts";
import type { Demand, DemandContext, RequestClass } from "./demand.ts";
import type { Message, Program } from "./program.ts";
import type { ProgramMetric } from "./program-metric.ts";
import type { Resolutions } from "./record.ts";
import type { Scaling } from "./scaling.ts";

/**
 * Programs by name. An entry is either loaded or a function that imports the module that exports it. A registry is
 * immutable: to add a program, create a new registry.
 */
export type ProgramRegistry = Readonly<Record<string, ProgramEntry | ProgramLoader>>;

export type ProgramLoader = () => Promise<{ readonly entry: ProgramEntry }>;

/** A program, together with what a scenario needs in order to configure it. */
export interface ProgramEntry {
  readonly program: Program;
  /** The schema that parses scenario text into the program's options. */
  readonly options: z.ZodType;
  /** Validates parsed options against the replicas' names, for example to detect a node that does not exist. */
  readonly problems: (options: unknown, replicas: readonly string[]) => readonly OptionProblem[];
  /** Returns warnings about options that are valid but probably unintended, given the number of replicas. */
  readonly warnings?: (options: unknown, replicas: number) => readonly OptionWarning[];
  /** Returns the other systems that the program calls, as named in its options. */
  readonly calls: (options: unknown) => readonly SystemCall[];
  /** Returns the value of the program's `discovery` key, which names the registry that it sends lookups to. */
  readonly discovery?: (options: unknown) => unknown;
  /** Returns the other systems that the program passes to `Context.sizeOf`, and the options that name them. */
  readonly sizedSystems?: (options: unknown) => readonly SizedSystem[];
  /** Set for a registry. Returns its initial records, or undefined if it caches those of another registry. */
  readonly records?: (options: unknown) => Records | undefined;
  /** Returns the mean cost of a request, for `lightcone capacity`. If omitted, the program's capacity is not estimated. */
  readonly demand?: (options: unknown, request: RequestClass, context: DemandContext) => Demand;
  /** The named metrics that the program adds to those of every scenario. */
  readonly metrics?: readonly ProgramMetric[];
  /**
   * Returns a copy of the options with the resolved call targets added under the key `linked`.
   *
   * @param written - The option keys that the scenario sets.
   */
  readonly link?: (options: unknown, linked: Linked, written: readonly string[]) => unknown;
  /**
   * Whether the program is a service with flat configuration. In a scenario's `services` entry, its options are written
   * at the top level instead of under `options`, and the number of nodes is called `replicas`. The options schema must
   * then be a strict object.
   */
  readonly isFlat?: boolean;
  /**
   * Returns how the program behaves with `--scale`. A program that never scales can give a `reason` instead, as a clause
   * without a final period. Default: it does not scale.
   */
  readonly scaling?: ((options: unknown) => Scaling) | { readonly reason: string };
  /** Whether a controller can start and stop the program's nodes, so that it accepts the keys of a replica set. */
  readonly isManageable?: boolean;
  /** Returns the options with which a node can exit. Each makes its system a replica set, so that the node is restarted. */
  readonly exitOptions?: (options: unknown) => readonly OptionPath[];
  /**
   * Set for the controller of replica sets, which scenarios do not name. Its `options` are written in the entry of the
   * service that it manages, and a controller is added for each service that sets any.
   */
  readonly manages?: {
    /** The keys of each kind of fault that the controller executes. */
    readonly actions: Readonly<Record<string, z.ZodRawShape>>;
    /** The keys of which an action can have only one. */
    readonly exclusiveKeys: readonly string[];
    /** `queues` names the systems that report a queue length. */
    readonly plan: (
      options: unknown,
      system: string,
      replicas: number,
      queues: readonly string[],
      hasRegistry: boolean,
    ) => ReplicaSetPlan;
  };
  /** Returns the systems that are added beside the program's own, which is named `system`. */
  readonly companions?: (options: unknown, system: string) => Companions | undefined;
  /** Set for a program that runs only as a companion, so that scenarios cannot name it. */
  readonly isImplicit?: true;
  /** For a controller, the metrics that its conditions can use. */
  readonly observes?: readonly string[];
  /** Set for the router of sharded systems, which scenarios do not name. Its `options` are a system's `shards` key. */
  readonly repeats?: {
    /** The keys of a `reshard` fault. */
    readonly action: z.ZodRawShape;
    readonly plan: (shards: unknown, system: string, program: Program) => ShardPlan;
    /** Returns whether requests for a key can go to a shard at the start of a run, given the router's options. */
    readonly startsWithKey: (options: unknown, shard: string, key: string) => boolean;
    /** Describes the `ranges` and `directory` entries of the router's options, or of a `reshard` fault, that match none of `keys`. */
    readonly unmatchedEntries: (layout: unknown, keys: readonly string[]) => string[];
    /** Validates a `reshard` fault against the options of the router's node. */
    readonly actionProblems: (options: unknown, fault: unknown) => readonly OptionProblem[];
  };
  /** Returns a hint for an unknown option key that users of similar systems may try. */
  readonly hintFor?: (key: string) => string | undefined;
}

interface SizedSystem {
  readonly at: OptionPath;
  readonly system: string;
}

export interface Companions {
  /** The option that asks for the systems. */
  readonly option: string;
  readonly systems: readonly Companion[];
}

export interface Companion {
  readonly name: string;
  readonly program: string;
  readonly nodes: number;
  /** The parsed options. */
  readonly options: unknown;
  /** Whether it stores the data, and therefore takes over the `disk.flushInterval` that the scenario sets. */
  readonly hasDisk: boolean;
}

/** Maps the name of a system to the system that serves its calls, or to some of its own nodes. */
export type Records = Readonly<Record<string, string | readonly string[]>>;

/** The nodes that a service with a replica set reserves. */
export interface ReplicaSetPlan {
  /** The names of the reserved nodes. */
  readonly names: readonly string[];
  /** The slot of each of `names`. Equal slots are the same object. */
  readonly slots: readonly ReplicaSlot[];
  /** The options in which each later version differs from the first, as written. */
  readonly versions: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly maxReplicas: number;
  /** The options of the controller's node. */
  readonly options: unknown;
  /** The probes that call an endpoint of the replicas. */
  readonly deepChecks: readonly DeepCheck[];
  readonly problems: readonly OptionProblem[];
  /** Valid settings that are probably mistakes. Each `warning` is text without a final period. */
  readonly warnings: readonly { readonly at: OptionPath; readonly warning: string }[];
}

/** A health check or probe that is sent as a read. */
export interface DeepCheck {
  /** The path of the option that names the endpoint, relative to the options of the sender. */
  readonly at: OptionPath;
  /** An endpoint, or `read`. */
  readonly endpoint: string;
}

/** The systems into which a system with `shards` expands. */
export interface ShardPlan {
  readonly systems: readonly string[];
  /** The number of `systems` that are in use at first. The others are reserved. */
  readonly count: number;
  /** The options of the router's node. */
  readonly options: unknown;
  readonly problems: readonly OptionProblem[];
}

/** A path within a program's options. */
export type OptionPath = readonly (string | number)[];

/** Information about a program's endpoints and call targets, resolved from the whole scenario. */
export interface Linked {
  /** The name of the program's own system. */
  readonly system: string | undefined;
  /** The targets of the program's calls, as written, such as `stock.reserve`. */
  readonly targets: Readonly<Record<string, LinkedTarget>>;
  /** Whether each of the program's own endpoints reads or writes. Undefined for an endpoint that accesses no data. */
  readonly endpoints: Readonly<Record<string, "read" | "write" | undefined>>;
  /** Set if an earlier system in the scenario runs the same program and calls the same systems. */
  readonly isLaterCaller?: true;
  /** Set if another system's call has `readsLog`. */
  readonly isLogRead?: true;
  /** Set only if the program is a cache. */
  readonly cached?: CachedReads;
  /** Set if the scenario has `schemas`. Null if they are invalid. */
  readonly resolutions?: Resolutions | null;
}

/** The reads that can reach a cache. */
export interface CachedReads {
  /** The endpoints that can return a different response than a plain read of the same key. */
  readonly endpoints: readonly string[];
  /** The reads whose responses are preloaded into the cache, most popular first. */
  readonly initial: readonly { readonly key: string; readonly endpoint?: string | undefined }[];
  /** Whether the cache has no store behind it. If so, responses carry no value. */
  readonly isStateless: boolean;
}

export interface LinkedTarget {
  /** The endpoint name to put in the request. Undefined if the target is not a named endpoint, as with `db.read`. */
  readonly endpoint?: string | undefined;
  /**
   * Whether a call to the target reads or writes. Undefined if the target accesses no data or relays the caller's
   * operation.
   */
  readonly f?: "read" | "write" | undefined;
  /** The node that deduplicates all calls to the target, if there is exactly one, and the endpoint that they reach. */
  readonly deduplicatedBy?: { readonly node: string; readonly endpoint: string } | undefined;
}

/** Splits a target such as `stock.reserve` or `stock`. */
export function splitTarget(target: string): LinkedTarget & { readonly system: string } {
  const [system = "", endpoint] = target.split(".");
  return { system, endpoint };
}

/** Returns whether a call is made for, and required by, every request that it applies to (see `SystemCall.only`). */
export function isAlwaysCalled({
  probability = 1,
  isConditional,
}: Pick<SystemCall, "probability" | "isConditional">): boolean {
  return probability === 1 && isConditional !== true;
}

/** A call that a program makes to another system, as configured by one of the program's options. */
export interface SystemCall {
  /** The path of the option that names the called system, relative to the program's options. */
  readonly at: readonly (string | number)[];
  readonly system: string;
  /**
   * The callee's endpoint, as written. If both `endpoint` and `from` are omitted, the incoming request's endpoint is
   * forwarded.
   */
  readonly endpoint?: string | undefined;
  /** The endpoint that makes the call. If omitted, the call is not specific to an endpoint. */
  readonly from?: string;
  /** The purpose of the call. Set only together with `from`. A `background` call is a read that no request causes, so its `from` names no endpoint. */
  readonly use?: "call" | "compensation" | "update" | "lease" | "background";
  /** The kind of request that the call sends. Default: the kind that the program received. */
  readonly sends?: "reads" | "writes" | "both" | undefined;
  /** Set if a request can succeed without this call for a reason other than `probability`, such as a fallback. */
  readonly isConditional?: boolean;
  /**
   * Set if the callee's data differs from what the clients' operations imply, for example because the call uses another
   * key or value. The clients' history then cannot be checked against that data.
   */
  readonly changesOperation?: boolean;
  /**
   * Set if a route table decides which requests cause the call. Returns whether the initial table can send a request
   * for an endpoint, `read` or `write` to the callee. The table can change during a run.
   */
  readonly routesEndpoint?: (endpoint: string) => boolean;
  /** Set if no response depends on the callee under this route table: it has a share of 0, or is only a mirror. */
  readonly isIdle?: boolean;
  /** The lease that the call maintains, if its `use` is `lease`. Its settings are next to the option at `at`. */
  readonly lease?: { readonly name: string; readonly perKey: boolean };
  /**
   * Set if the call does not use the incoming request's key: `batch` if its key stands for a batch of items, and `own`
   * otherwise.
   */
  readonly keySource?: "batch" | "own" | undefined;
  /** Whether the caller tolerates a failure of the call, through `optional` or `fallback`. */
  readonly isOptional?: boolean;
  /** Whether the call writes by compare-and-set. */
  readonly usesCas?: boolean;
  /** Whether the call carries a fencing token. */
  readonly isFenced?: boolean;
  /** Whether a hit in a step's `cache` skips the call. */
  readonly isCached?: boolean;
  /** Whether later steps depend on the value that the call returns. */
  readonly isTested?: boolean;
  /** Set if a program that responds before its other calls, as a stream does, waits for this one. */
  readonly isAwaited?: true;
  /** Set if the caller reads the callee's log, which must then not be compacted. */
  readonly readsLog?: true;
  /** Whether the call deletes its key. */
  readonly deletes?: boolean;
  /**
   * Set if the program makes this downstream call only when it serves reads, or only when it serves writes. By default,
   * it makes the call for both.
   */
  readonly only?: "reads" | "writes" | undefined;
  /**
   * The fraction of incoming requests that lead to this call. If `only` is set, it is the fraction of that kind of
   * request. Default: 1.
   */
  readonly probability?: number | undefined;
  /** Set if the callee is one of several shards, of which exactly one gets each request. */
  readonly isShard?: true;
  /** True if the program retries this downstream call even when the scenario configures no `policy` for it. */
  readonly retriesByDefault?: true;
  /** Whether the program cancels the call if a call or step that runs in parallel fails. */
  readonly isCanceledBySibling?: boolean;
  /** Whether a failed call is retried without limit. */
  readonly retriesForever?: boolean;
  /** The relative weight of each of the callee's nodes, by name, if they differ. Default for a node: 1. */
  readonly weights?: Readonly<Record<string, number>> | undefined;
  /**
   * If the caller is a load balancer, how it determines the backends that it can choose from:
   * - `checked`: it uses the backends that pass health checks.
   * - `sharded`: it uses a fixed subset of the backends for each tenant (shuffle sharding).
   * - `static`: it always uses all backends.
   */
  readonly membership?: "checked" | "sharded" | "static";
  /** The health check that the caller also sends to the callee, if it calls an endpoint. */
  readonly deepCheck?: DeepCheck | undefined;
  /**
   * A limit, outside of `policy`, on the number of requests that the program has in flight to the called system.
   * `option` names the option that sets the limit, such as a queue's `prefetch`, and `value` is its value if it is a
   * number. Omitted if there is no such limit.
   */
  readonly concurrency?:
    | { readonly option: string; readonly value?: number; readonly bound?: InFlightBound | undefined }
    | undefined;
  /** The path of the call's policy relative to the options, if it has one. */
  readonly policyAt?: readonly (string | number)[];
  /**
   * The call's resilience policy (a `CallPolicy`), which is the option at the path `policyAt` with defaults applied.
   */
  readonly policy?: unknown;
  /**
   * Returns whether the program `callee` understands the messages of this call, so that it can be the call's target. If
   * omitted, any program that serves clients can be the target.
   */
  readonly accepts?: (callee: Program) => boolean;
  /**
   * Validates the options of the program that makes this call, given the node names of the called system (`nodes`). For
   * example, a load balancer's `weights` must name backends that exist.
   */
  readonly problems?: (nodes: readonly string[], callee: Callee) => readonly OptionProblem[];
  /**
   * Returns warnings about settings that are valid but probably unintended, given the names of the callee's nodes and
   * their minimum response time in microseconds.
   */
  readonly warnings?: (nodes: readonly string[], answerUs: number) => readonly string[];
}

/** The system that a call targets, for validating the caller's options. */
export interface Callee {
  readonly program: Program;
  readonly options: unknown;
  /** The number of nodes of the calling system. */
  readonly callers: number;
}

/**
 * A per-destination concurrency limit: a caller has at most `limit` requests in flight to any one node. A request stops
 * counting toward the limit after `timeoutUs`.
 */
export interface InFlightBound {
  readonly limit: number;
  readonly timeoutUs: number;
}

export interface OptionWarning {
  readonly at: OptionPath;
  /** A sentence without its initial capital and final period. */
  readonly warning: string;
}

export interface OptionProblem {
  /** The name or path of the option that failed validation. */
  readonly option: string | OptionPath;
  /** If the value of the invalid option is a map, the key in that map that is invalid. */
  readonly key?: string;
  readonly problem: string;
  readonly found: string;
  readonly accepted: readonly string[];
  /** The valid names. The diagnostic suggests the name that is closest to `found`. */
  readonly names?: readonly string[];
}

/** Creates a registry entry. The compiler checks that the program, the schema and the functions agree on the type of the options. */
export function createProgramEntry<S, M extends Message, O>(
  entry: Omit<
    ProgramEntry,
    | "program"
    | "options"
    | "problems"
    | "warnings"
    | "calls"
    | "demand"
    | "link"
    | "scaling"
    | "discovery"
    | "sizedSystems"
    | "records"
    | "exitOptions"
    | "companions"
  > & {
    readonly program: Program<S, M, O>;
    readonly options: z.ZodType<O>;
    readonly problems?: (options: O, replicas: readonly string[]) => readonly OptionProblem[];
    readonly warnings?: (options: O, replicas: number) => readonly OptionWarning[];
    readonly calls?: (options: O) => readonly SystemCall[];
    readonly discovery?: (options: O) => unknown;
    readonly sizedSystems?: (options: O) => readonly SizedSystem[];
    readonly exitOptions?: (options: O) => readonly OptionPath[];
    readonly companions?: (options: O, system: string) => Companions | undefined;
    readonly records?: (options: O) => Records | undefined;
    readonly demand?: (options: O, request: RequestClass, context: DemandContext) => Demand;
    readonly scaling?: ((options: O) => Scaling) | { readonly reason: string };
    readonly link?: (options: O, linked: Linked, written: readonly string[]) => O;
  },
): ProgramEntry {
  return { problems: () => [], calls: () => [], ...entry } as ProgramEntry;
}
