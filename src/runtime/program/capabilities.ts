/** The optional capabilities of a `Program` that affect how it runs and how a scenario that uses it is validated. */
import type { ExchangeSizes } from "../network/message-size.ts";
import type { Value } from "../../history/index.ts";
import type { Distribution } from "../../kernel/index.ts";
import type { ControllerAction, Operation } from "../faults/fault.ts";
import type { OptionProblem } from "./program-entry.ts";
import type { AppliedLog, NodeNames, Role } from "./program-view.ts";
import type {
  ClientRequest,
  Context,
  DisconnectReason,
  Durable,
  Invariant,
  Load,
  NodeId,
  PendingUpdate,
} from "./program.ts";

/** Optional hooks for a program that stores data on its node's disk. */
export interface DiskCapability<S, O> {
  /** Returns the initial content of the node's disk. Default: empty. */
  formatDisk?(options: O, ctx: Context): Durable;
  /** Called when everything written before `disk.sync(token)` is durable. */
  onDisk?(state: S, token: number, ctx: Context): void;
  /**
   * Returns false if the program never syncs its disk with these options. Default: true if the program has `onDisk`.
   */
  usesDisk?(options: O): boolean;
}

/** Optional hooks for a program that handles closed connections or specifies the sizes of its messages. */
export interface NetworkCapability<S, M> {
  /**
   * Called when this node's connection to `peer` closes, if the network uses connections. Messages in flight on it are
   * lost. The next message to that peer dials a new connection.
   */
  onDisconnect?(state: S, peer: NodeId, reason: DisconnectReason, ctx: Context): void;
  /** Set by a service whose replicas send messages to each other. Those of a store always do. */
  readonly messagesPeers?: true;
  /**
   * Runs the server's part of a TLS handshake, which needs `workUs` microseconds of CPU time, on the program's cores.
   * Returns true if it will call `Context.finishHandshake` with the positive `token`, and false if its cores are
   * unlimited. Without this hook, a node computes one handshake at a time.
   */
  onHandshake?(state: S, workUs: number, token: number, ctx: Context): boolean;
  /**
   * Called when the member list of any replica set changes (see `Context.membersOf`). A paused node is told when it
   * resumes.
   */
  onMembership?(state: S, system: string, ctx: Context): void;
  /**
   * Returns the size of a message on the wire, in bytes, for links with a bandwidth or a price. Default: 100.
   *
   * @param valueBytes - The system's `valueSize`, if it has one: the size of each value that the message carries.
   */
  sizeBytes?(message: M, valueBytes?: number): number;
}

/** Declares how the program uses clocks, timers and random numbers. */
export interface TimingCapability<S, O> {
  /**
   * The names of the timers that model service time. A `slow-node` fault stretches these timers, and a `pause` suspends
   * them (see `Context.workTime`). Each must be among the first 31 entries of `Program.timers`, because the set is
   * stored as a bit mask. Default: none.
   */
  readonly workTimers?: readonly string[];
  /**
   * Returns the number of actors with their own timers and messages, such as subscribers, on all nodes of the system
   * together. The run's limits on events grow with it. Default: 0.
   */
  actors?(options: O): number;
  /** The name prefix of the node's random stream, as in `timer:n3`. Default: `timer`. */
  readonly stream?: string;
  /**
   * True if clock offset, drift and steps do not affect the program: it never calls `localTime`, and its timers run on
   * the monotonic clock.
   */
  readonly ignoresWallClock?: true;
  /**
   * Returns false if the program never calls `localTime` with these options, so that clock steps do not affect it.
   * Default: true.
   */
  readsWallClock?(options: O): boolean;
  /**
   * Returns true if the program's behavior depends on the absolute reading of its wall clock, not only on intervals.
   * Default: false.
   */
  usesTimeOfDay?(options: O): boolean;
  /**
   * Called when the node resumes from a pause during which the named timers expired. They fire next unless they are
   * canceled.
   */
  onResume?(state: S, expiredTimers: readonly string[], ctx: Context): void;
  /**
   * Called when a `reseed` fault changes the seed of all random streams. The program should resample its pending
   * memoryless (exponential) delays, or the old seed would keep determining events for a while.
   */
  onReseed?(state: S, ctx: Context): void;
}

/** Accepts commands from `admin` faults. */
export interface AdminCapability<S, O = unknown> {
  /** Every admin command that `onCommand` handles. */
  readonly commands: readonly string[];
  /**
   * Executes an admin command from an `admin` fault. The command is one of `commands`. If it has no effect, returns the
   * reason. If it can still fail later, the program reports its outcome with `ctx.reportCommand(id, …)`.
   */
  onCommand(
    state: S,
    request: string,
    about: NodeId | undefined,
    ctx: Context,
    id: number,
  ): string | undefined;
  /** The admin command that makes a node try to become the leader. The other nodes may reject the attempt. */
  readonly takeoverCommand?: string;
  /**
   * For each admin command that stays in force, the command that reverts it. A crash of the node also reverts it. Other
   * commands act once.
   */
  readonly undoCommands?: Readonly<Record<string, string>>;
  /**
   * Whether a command's `target` can name one node or several. With `many`, `onCommand` is called once for each target
   * node. If omitted, the program's commands accept no `target`.
   */
  readonly commandTargets?: "one" | "many";
  /** Those of `commands` that accept no `target`, despite `commandTargets`. */
  readonly targetlessCommands?: readonly string[];
  /** Those of `commands` that act on all nodes in `target` together. They go to `onGroupCommand`. */
  readonly groupCommands?: readonly string[];
  onGroupCommand?(state: S, request: string, targets: readonly NodeId[], ctx: Context): string | undefined;
  /**
   * Returns the commands that change the members of the system. The fuzzer sends them with random
   * targets, and expects the program to reject those that are unsafe. Default: none.
   */
  membershipCommands?(options: O): readonly string[];
}

// A method's parameters are bivariant, so a program with any options remains assignable to `Program`.
type ChangeCheck<O> = { check(initial: O, changed: O): readonly OptionProblem[] }["check"];

/**
 * Optional hooks that concern a program's options. They let a `reconfigure` fault change options during a run, and let
 * the simulator warn the user about options that have no effect.
 */
export interface ConfigCapability<S, O> {
  /** The names of the settings that can be changed while the program runs (see `Program.config.onReconfigure`). */
  readonly reconfigurable?: readonly string[];
  /** The values that reconfigurable settings have if the options leave them undefined. */
  readonly defaults?: Readonly<Record<string, unknown>>;
  /**
   * Applies new settings from a `reconfigure` fault. Only settings listed in `reconfigurable` are passed, and they have
   * been validated like options.
   */
  onReconfigure?(state: S, to: Readonly<Record<string, unknown>>, ctx: Context): void;
  /**
   * Returns the reason to report for a change that takes effect only when some node calls `Context.confirmSettings`, for
   * example because another node must accept it. Returns undefined for a change that takes effect at once.
   */
  whyPending?(part: SettingPart): string | undefined;
  /**
   * Options on which all nodes must agree. `nodeOptions` cannot set them, and they cannot change during a run unless they
   * are `reconfigurable`. Default: none.
   */
  readonly sharedOptions?: readonly string[];
  /**
   * Options that are maps, of which a `reconfigure` fault changes only the keys that it lists, even if they are
   * `sharedOptions`. Each has a function that returns the problems with a change from the initial options.
   */
  readonly partialOptions?: Readonly<Record<string, ChangeCheck<O>>>;
  /** For some of `sharedOptions`, a more specific reason why they cannot change during a run. */
  readonly fixedReasons?: Readonly<Record<string, string>>;
  /** Options that describe only the state at the start of the run, apart from those whose names start with `initial`. */
  readonly initialOptions?: readonly string[];
  /** Lists the options that would have no effect in a scenario. A warning is printed for those that the scenario sets. */
  ineffectiveOptions?(options: O, usage: Usage): Ineffective;
  /**
   * Reports the options that have had no effect since the node started. The result maps each option's dotted path to a
   * reason, such as "no eviction", or to false if the option may have had an effect.
   *
   * A protocol should store the data that it needs for this report in the `observed` field of its state, which model
   * checking ignores.
   *
   * @param neverFired - A helper for timeout options. Given the names of timers, it returns the reason "never expired"
   *   if none of them has fired, and false otherwise.
   */
  untriggeredOptions?(
    state: S,
    neverFired: (...timers: string[]) => string | false,
    nowUs: number,
    hasClockSteppedBack: boolean,
  ): Readonly<Record<string, string | false>>;
  /**
   * The options whose effect does not depend on any timer.
   *
   * If a timer of the node has ever waited for a busy CPU, the report of unused options (`untriggeredOptions`) is
   * limited to these. A waiting timer takes up CPU time even if it is then canceled, so a timeout option may have
   * affected the run without the program's knowledge.
   */
  readonly timerlessOptions?: readonly string[];
}

/** Manages the replicas of another system, through `Context.control`. */
export interface ControllerCapability<S> {
  /** Executes a `scale` or `deploy` fault. If it has no effect, returns the reason. */
  onAction(state: S, action: ControllerAction, ctx: Context): string | undefined;
  /** Called when a managed node is about to fail or recover. It must not act on that node before its next event. */
  onNodeChange(state: S, node: NodeId, ctx: Context): void;
}

/** Routes requests to the shards of a system. */
export interface ShardingCapability<S> {
  /** Executes a `reshard` fault, given its own keys. If it has no effect, returns the reason. */
  onReshard(state: S, change: object, ctx: Context): string | undefined;
  /** Returns the name of the shard that has a key, or undefined while the key is moving. */
  shardOf(state: S, key: string): string | undefined;
}

/** Issues the operations of a workload. */
export interface ClientCapability<S> {
  /**
   * Makes this client issue an operation from an `operation` fault. The operation is one that the client's workload
   * supports.
   */
  onOperation?(state: S, operation: Operation, ctx: Context): void;
  /**
   * Changes this client's request rate, as a `load` fault specifies. If `load` is undefined, the client returns to its
   * configured rate.
   */
  onLoad?(state: S, load: Load | undefined, ctx: Context): void;
  /**
   * True if this client's workload has ended, so that it would start no more operations even if a `load` fault changed
   * its rate.
   */
  hasFinished?(state: S, nowUs: number): boolean;
}

/** The capability of a program that stores data. It exposes that data to the checkers and metrics. */
export interface StoreCapability<S, O> {
  /**
   * Returns this node's local value of each key, without consulting other nodes. It is used to check convergence and to
   * count lost updates. Keys that were never written are omitted. Returns undefined for a node that is not meant to
   * store data.
   */
  contents?(state: S): ReadonlyMap<string, Value> | undefined;
  /**
   * Returns the state whose `contents` the topology view shows, without modifying `state`. A standby that serves no reads
   * uses it to show the writes that it has stored but not yet applied. Default: `state`.
   *
   * @param replicas - The states of the system's replicas that are not down, including this one.
   */
  displayedState?(state: S, replicas: readonly S[]): S;
  /**
   * Returns this node's log of client commands, including those that the node has yet to apply. Metrics use the log to
   * count acknowledged updates that a later leader discarded. Returns undefined for a node without a log.
   */
  log?(state: S): readonly (ClientRequest | null)[] | undefined;
  /**
   * True if the program executes every command in its `log`, including duplicates. By default, a program is assumed to
   * deduplicate: it skips a command unless its ID is higher than that of the last command executed for the same client
   * session.
   */
  readonly ignoresSessions?: true;
  /** Whether the program calls `Disk.put` and `Context.afterRead` for its records, so that it accepts a storage engine. */
  readonly usesEngine?: true;
  /** Whether the program executes the commands with which a shard router moves keys. Default: false. */
  migratesKeys?(options: O): boolean;
  /** The number of commands in `log` that this process knows to be committed: their result may be sent to clients. Default: all. */
  committedCount?(state: S): number;
  /**
   * Returns false for a key that is stored by other nodes and not by this one. By default, every node stores every key.
   */
  ownsKey?(state: S, key: string): boolean;
  /**
   * Returns the logs of the updates that this replica has applied, one log per source of updates:
   * - With a leader that orders all updates, there is a single log.
   * - If each replica orders its own writes, there is one log per writing replica.
   *
   * Called at every sample to measure replication progress. Implement it only for a fully replicated store. Returns
   * undefined if this node does not track its applied updates.
   */
  appliedLogs?(state: S): readonly AppliedLog[] | undefined;
  /**
   * True if the program resolves conflicts by last write wins, and records the losing writes in `discard` notes.
   * Default: false.
   */
  keepsLatestWrite?(options: O): boolean;
  /**
   * Returns how the program treats session tokens (see `ClientRequest`):
   *
   * - `honored`: replicas honor them.
   * - `unnecessary` (default): no token is needed, because responses are never stale.
   * - `ignored`: tokens are ignored, and responses may be stale.
   */
  tokens?(options: O): "honored" | "unnecessary" | "ignored";
}

/**
 * The capability of a replicated program. It describes the roles of the nodes, such as leader and follower, and how
 * many replicas the program needs.
 */
export interface ReplicationCapability<S, O> {
  /**
   * All roles that a node of this program can have, such as `leader` and `follower`. Must include every role that the
   * program returns from `roleOf` or records in a `role` annotation. Default: none.
   */
  readonly roles?: readonly string[];
  /**
   * Returns the node's role (such as `leader` or `follower`) and term. It must be cheap, because the `leader` selector
   * and the timeline's lane colors use it.
   */
  roleOf?(state: S): Role;
  /** The protocol's name for a term, such as `ballot` or `epoch`, for display. Default: `term`. */
  readonly termLabel?: string;
  /**
   * Returns the replicas that this node knows to be members. The list with the highest `version` is the system's
   * membership, and other replicas are not expected to hold its data. Default: all replicas.
   */
  membersOf?(state: S): { readonly version: number; readonly nodes: readonly NodeId[] };
  /** Whether progress requires a majority of the replicas. False by default. */
  needsMajority?(options: O): boolean;
  /**
   * True if a majority commits every update, so that the store stays correct and available when a minority of replicas
   * fails.
   */
  readonly usesConsensus?: true;
  /** The minimum number of replicas that the program needs to make progress. Default: 1. */
  readonly minReplicas?: number;
  /** Returns what an external failover manager can control with these options. Omitted if the program accepts no manager. */
  managedFeatures?(options: O): readonly ManagedFeature[];
}

/** What a failover manager can control: which node is the primary, and which replica its commits wait for. */
export type ManagedFeature = "roles" | "synchronous";

/** Declares which requests the program serves, and how. */
export interface ServerCapability<S, O> {
  /**
   * Returns the kinds of client workload that the program can serve. Default: the workloads that read and write keys.
   */
  workloads?(options: O): readonly string[];
  /** Returns the program's named endpoints, or undefined if it serves any request in the same way. */
  endpoints?(options: O): ReadonlyMap<string, EndpointInfo> | undefined;
  /**
   * Returns the sizes that the options state, by endpoint. The key `undefined` applies to all other requests. If
   * omitted, the sizes follow from `valueSize`, or from the systems to which the program forwards a request.
   */
  sizes?(options: O): ReadonlyMap<string | undefined, ExchangeSizes>;
  /** Returns the names of the pools and locks that the program reports with `Context.recordResource`. */
  resources?(options: O): readonly string[];
  /** Whether the program rejects requests with a stale fencing token. Default: false. */
  readonly checksFences?: true;
  /** Client operations to which the program always responds with `unsupported`. Default: none. */
  readonly unsupportedOperations?: readonly string[];
  /**
   * Whether the program handles `Cancel` by stopping work that the caller has abandoned. If not, callers never send it
   * `Cancel`. Default: false.
   */
  readonly cancels?: boolean;
  /**
   * Returns the kinds of request metadata, such as the tenant or deadline, that affect how the program serves a
   * request. Default: none.
   */
  honors?(options: O): readonly ContextField[];
  /**
   * Returns the number of data partitions. Each key belongs to one, so some are idle if there are fewer keys than
   * partitions. Default: 1.
   */
  partitions?(options: O): number;
  /**
   * Returns the name of an enabled option that deduplicates retried writes but not retried compare-and-sets, if there
   * is one. If the scenario sends this program compare-and-sets, the user is warned that the option does not cover
   * them.
   */
  deduplicatesOnlyWrites?(options: O): string | undefined;
  /**
   * For a program that ignores requests while it starts up: returns the monotonic time since which it has accepted
   * every request, or Infinity if it is not ready yet.
   */
  readySince?(state: S, ctx: Context): number;
  /**
   * Whether something other than the program's `concurrency` may limit its throughput, so that idle workers do not
   * imply spare capacity.
   */
  hasOtherBottleneck?(options: O): boolean;
  /**
   * Returns the operations that the program rejects because of an option. `setting` is that option as it would be
   * written in a scenario.
   */
  disabledOperations?(
    options: O,
  ): { readonly operations: readonly string[]; readonly setting: string } | undefined;
  /**
   * Returns the work that the program does to serve a request: its service time and its downstream calls. This gives a
   * lower bound on the response latency before the run starts. If omitted, no such work is assumed.
   */
  requestPath?(options: O): RequestPath;
  /** True if the program responds to the heartbeats that a stream sends to detect failed consumers. */
  readonly answersHeartbeats?: true;
}

export interface EndpointInfo {
  /** The endpoint's `readOnly` setting, if it has one. */
  readonly readOnly: boolean | undefined;
  /** Whether the endpoint has side effects of its own, apart from its calls. */
  readonly writes: boolean;
  readonly isIdempotent: boolean;
  /** Whether a step holds a pool's connection or a lock. */
  readonly holdsResources: boolean;
  /** The steps that cache or lock by key. `at` and `keySource` have the same meaning as in `SystemCall`. */
  readonly keyUses: readonly {
    readonly kind: "cache" | "lock";
    readonly at: readonly (string | number)[];
    readonly keySource: "batch" | "own" | undefined;
  }[];
  /** Whether the endpoint orchestrates a saga or takes part in one. */
  readonly hasSaga: boolean;
  /** The endpoint's steps in choreographed sagas. `path` identifies the step within its service, and `isOptional` is true if a request can skip the step. */
  readonly sagaSteps: readonly {
    readonly saga: string;
    readonly path: string;
    readonly isOptional: boolean;
  }[];
  /**
   * Returns the totals that one request adds and subtracts if no step fails. `ofTarget` returns the same totals for a
   * system or endpoint that this endpoint calls.
   */
  amountsOf(ofTarget: (target: string) => Amounts): Amounts;
}

/**
 * The totals that a request's `update` steps add and subtract, as positive numbers. Both are NaN if the net change
 * varies between requests.
 */
export interface Amounts {
  readonly added: number;
  readonly subtracted: number;
}

/** Passes requests on to other systems. */
export interface ForwardingCapability<S, O> {
  /**
   * Set if the program forwards its clients' reads and writes to the store that it calls. The clients' history is then
   * checked against that store's consistency model.
   */
  readonly isProxy?: true;
  /**
   * Set if the program acknowledges a request first and forwards it later, as a queue does. Its callers never wait for
   * the downstream system, so a scenario may have a call cycle through this program, such as service → queue → service.
   */
  readonly isAsync?: true;
  /**
   * Returns the number of messages that wait for delivery, which an autoscaler of the system `consumer` can follow. A
   * program with several consumers counts only the messages for that one, if it is among them.
   */
  queueLength?(state: S, consumer: string, nowUs: number): number;
  /**
   * The kinds of request metadata, such as the tenant or deadline, that the program passes on in its downstream calls.
   * Default: none.
   */
  readonly forwards?: readonly ContextField[];
  /** Returns whether the program is configured to ignore cancellations. If so, it does not forward them either. */
  ignoresCancellation?(options: O): boolean;
  /**
   * Returns whether the program forwards operations without interpreting them. Such a program supports the same
   * workloads as the stores behind it.
   */
  relaysOperations?(options: O): boolean;
  /**
   * Returns whether the program is a transparent proxy: it relays every request to one system in the caller's session,
   * and returns the response unchanged. Clients of a transparent proxy get the same default checks as direct clients.
   */
  isTransparent?(options: O): boolean;
  /**
   * Whether the program acknowledges writes before it passes them on, as a write-behind cache does. Its reads may still
   * wait for a downstream call.
   */
  defersWrites?(options: O): boolean;
  /** Whether a program that `isAsync` makes producers wait for its consumers while it is full. */
  blocksProducers?(options: O): boolean;
  /**
   * The number of consumer groups, each of which gets every message. The program's measures are sums over these groups.
   * Default: 1.
   */
  consumerGroups?(options: O): number;
  /**
   * Returns the requests that this node holds and has yet to forward to another system, such as queued messages,
   * unflushed writes and requests in service. Delivery checks treat them as pending, not lost. Default: none.
   */
  pendingWrites?(state: S, nowUs: number): readonly PendingUpdate[];
  /**
   * Counts the messages or writes that the node has acknowledged but not yet delivered. Called at the end of a run.
   *
   * @param missing - The IDs of at-most-once deliveries that are known to be lost. They are excluded from the count.
   * @returns The count, and the earliest time at which one of the messages became ready for delivery (`sinceUs`). For a
   *   queue, that is the enqueue time plus the delivery delay. `sinceUs` is Infinity if no message is ready.
   */
  undelivered?(
    state: S,
    nowUs: number,
    missing?: ReadonlySet<number>,
  ): { readonly count: number; readonly sinceUs: number };
  /**
   * Returns the at-most-once deliveries in flight: the node has already discarded the message, but the consumer has not
   * responded yet. Called at the end of a run.
   */
  atMostOnceDeliveries?(state: S): readonly { readonly node: number; readonly id: number }[];
  /** For a cache: returns how long it serves an entry after fetching it, in microseconds. */
  cacheTtlUs?(options: O): number | undefined;
  /** Returns the caches inside the program, each with the path of its option. A keyed one has an entry for each key. */
  localCaches?(options: O): readonly {
    readonly path: readonly (string | number)[];
    readonly ttlUs: number;
    readonly isKeyed: boolean;
  }[];
  /** For a cache: returns the maximum number of entries that it starts with (see `Linked.cached`). */
  initialEntries?(options: O): number;
  /**
   * If the program is a cache that serves written values to later reads, returns the setting that enables this, in
   * scenario syntax.
   */
  cachesWrites?(options: O): string | undefined;
}

/** For a program whose copies of a record are not just its `StoreCapability.contents`. Used by `time-to-erase`. */
export interface ErasureCapability<S> {
  /** Returns the time until which the node has a value for a key if nothing else happens, in microseconds, or 0. */
  retainsUntilUs(state: S, key: string): number;
  /** For an archive, returns the time up to which it has fetched the store's writes, in microseconds. */
  copiedUntilUs?(state: S): number;
  /** Whether the copies survive a crash. */
  readonly isDurable: boolean;
}

/** The capability of a program that defines safety invariants. The simulator checks them after every event. */
export interface SafetyCapability<S> {
  /** Predicates over all nodes' states that must hold after every event. */
  readonly invariants: readonly Invariant[];
  /**
   * An optional fast path that checks all `invariants` in one call, each once and in order. Without it, the simulator
   * calls each invariant's `check` in a loop, where the call overhead costs more than most of the checks themselves.
   *
   * Returns undefined if all invariants hold, and otherwise the result of each `check`.
   */
  checkAll?(
    watches: readonly { readonly ghost: unknown }[],
    state: S,
    node: NodeId,
    names: NodeNames,
  ): readonly (string | undefined)[] | undefined;
}

/**
 * Optional hooks that let the model checker recognize equivalent states of a program, so that it visits fewer states.
 */
export interface ModelCheckingCapability<S> {
  /**
   * Normalizes the state in place to an equivalent one, by resetting counters that do not affect behavior, such as sync
   * or round numbers. Without this, the model checker would never see a state twice.
   */
  canonical?(state: S): void;
  /**
   * Returns the state with each node ID replaced by `to(id)`. A sorted list of node IDs must be sorted again afterward.
   *
   * This enables symmetry reduction: replicas that start identically are interchangeable, so the model checker visits
   * fewer states. Implement it only if the program's messages and its invariants' ghost state contain no node IDs.
   */
  permute?(state: S, to: (id: NodeId) => NodeId): S;
}

/** The service time that a server spends and the downstream calls that it makes before it responds to a request. */
export interface RequestPath {
  readonly serviceTime?: Distribution | undefined;
  /**
   * The server's downstream calls, grouped into steps. The steps run in sequence, and the calls within one step run in
   * parallel.
   */
  readonly steps: readonly (readonly {
    readonly to: string;
    readonly probability?: number | undefined;
    readonly only?: "reads" | "writes" | undefined;
  }[])[];
}

/** The metadata that a request carries in addition to its operation. */
export type ContextField = "tenant" | "priority" | "deadline" | "cancellation" | "session";

/** Maps the dotted path of an option to the reason why it has no effect, or to false if it has one. */
export type Ineffective = Readonly<Record<string, string | false>>;

/**
 * A prefix that changes the warning for an option from "has no effect: <reason>" to "never applies: <reason>". "Has no
 * effect" promises that deleting the option leaves the run unchanged. Use this prefix if the configured behavior never
 * occurs but that promise does not hold, for example because a default would apply instead or fewer messages would be
 * sent.
 */
export const NEVER_APPLIES = "never applies: ";

/** How a scenario uses a system, as far as that is known before a run. */
export interface Usage {
  readonly replicas: number;
  /** The number of nodes in the downstream system, if this system calls exactly one other system. Otherwise 0. */
  readonly calleeReplicas: number;
  /** Whether this system's calls can lead to a store without passing through a queue or stream. */
  readonly reachesStore: boolean;
  /**
   * The maximum number of requests that callers have in flight at one node of this system, or Infinity if no bound is
   * known.
   */
  readonly maxInFlight: number;
  /** Whether any node of this system may restart. */
  readonly restarts: boolean;
  /**
   * Whether a message may have to wait at a node of this system, because the node's CPU is busy or the node is paused.
   */
  readonly mayStall: boolean;
  /** Whether the nodes of this system may have different options from each other. */
  readonly hasNodeOptions: boolean;
  /**
   * Whether the clock of any node of this system may read less than 0, because it has a negative offset or steps
   * backward.
   */
  readonly hasClockBehind: boolean;
  /** Whether this system gets an operator command (an `admin` fault), or calls a replica set, which a controller operates. */
  readonly isOperated: boolean;
  /** Whether any link uses connections. */
  readonly hasConnections: boolean;
  /** Whether this system can receive reads, writes and deletes, respectively. */
  readonly hasReads: boolean;
  readonly hasWrites: boolean;
  readonly hasDeletes: boolean;
  /** Whether any client sends session tokens. */
  readonly hasSessionTokens: boolean;
  /** Whether requests can arrive with a propagated deadline. */
  readonly hasDeadlines: boolean;
  /** Returns the number of steps of a choreographed saga, in all services. */
  readonly countSagaSteps: (saga: string) => number;
  /** Returns whether the requests of the named tenant can reach this system. */
  readonly hasTenant: (tenant: string) => boolean;
  /**
   * The reason why per-tenant options have no effect on this system, such as "all requests belong to one tenant". False
   * if they can have an effect.
   */
  readonly tenantProblem: string | false;
  /**
   * Warning text if all requests to this system have the same priority, so that priority scheduling has no effect.
   * False if the priorities can differ.
   */
  readonly priorityProblem: string | false;
  /**
   * Warning text if this system's callers never cancel the requests that they abandon, so that handling cancellations
   * has no effect. False if a cancellation can reach this system.
   */
  readonly cancellationProblem: string | false;
}

/** A part of a reconfiguration that a later one can replace: an option, or one key of a partial option. */
export interface SettingPart {
  readonly option: string;
  readonly key?: string;
  readonly value: unknown;
}
