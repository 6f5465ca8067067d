/** The capabilities and requirements of a program, against which a scenario is validated. */
export interface Capabilities<O = unknown> {
  /** Every role that `roleOf` returns and that notes report. Default: none. */
  readonly roles?: readonly string[];
  /** Every kind of note that the program writes. A claim about any other kind is rejected. */
  readonly notes?: readonly string[];
  /** Every admin command that `onCommand` handles. Default: none. */
  readonly commands?: readonly string[];
  /** The admin command that makes a node try to become the leader. The other nodes may reject the attempt. */
  readonly takeoverCommand?: string;
  /**
   * For each admin command that stays in force, the command that reverts it. A crash of the node also reverts it. Other
   * commands act once.
   */
  readonly undoCommands?: Readonly<Record<string, string>>;
  /**
   * The number of nodes that a command's `target` can name. With `many`, `onCommand` is called once for each. Default:
   * none.
   */
  readonly commandTargets?: "one" | "many";
  /** Whether progress requires a majority of the replicas. False by default. */
  needsMajority?(options: O): boolean;
  /**
   * True if a majority commits every update, so that the store stays correct and available when a minority of replicas
   * fails.
   */
  readonly usesConsensus?: true;
  /**
   * Whether something other than the program's `concurrency` may limit its throughput, so that idle workers do not
   * imply spare capacity.
   */
  hasOtherBottleneck?(options: O): boolean;
  /** Client operations to which it always responds with `unsupported`. Default: none. */
  readonly unsupportedOperations?: readonly string[];
  /**
   * Returns the number of data partitions. Each key belongs to one, so some are idle if there are fewer keys than
   * partitions. Default: 1.
   */
  partitions?(options: O): number;
  /**
   * Options that determine the message format or the data placement, which `nodeOptions` therefore cannot set. Default:
   * none.
   */
  readonly sharedOptions?: readonly string[];
  /** The minimum number of replicas that the program needs to make progress. Default: 1. */
  readonly minReplicas?: number;
  /**
   * Returns how the program treats session tokens (see `ClientRequest`):
   *
   * - `kept`: replicas honor them.
   * - `needless` (default): no token is needed, because responses are never stale.
   * - `ignored`: tokens are ignored, and responses may be stale.
   */
  tokens?(options: O): "kept" | "needless" | "ignored";
  /**
   * Whether the program handles `Cancel` by stopping work that the caller has abandoned. If not, callers never send it
   * `Cancel`. Default: false.
   */
  readonly cancels?: boolean;
  /** True if it never calls `localTime` and its timers run on the monotonic clock: clock offset, drift and steps do not affect it. */
  readonly ignoresWallClock?: true;
  /** The names of the settings that can be reconfigured while it runs (see `Program.onReconfigure`). */
  readonly reconfigurable?: readonly string[];
  /**
   * Set if the program forwards its clients' reads and writes to the store that it calls. The clients' history is then
   * checked against that store's consistency model.
   */
  readonly isProxy?: true;
  /**
   * If an enabled option deduplicates writes but not compare-and-sets, returns its name. A warning is printed if a
   * compare-and-set can reach this program.
   */
  deduplicatesOnlyWrites?(options: O): string | undefined;
  /**
   * True if the program resolves conflicts by last write wins, and records the losing writes in `discard` notes.
   * Default: false.
   */
  keepsLatestWrite?(options: O): boolean;
  /** False if it never syncs its disk with these options. Default: true if it has `onDisk`. */
  usesDisk?(options: O): boolean;
  /** False if it never calls `localTime` with these options, so that clock steps do not affect it. Default: true. */
  readsWallClock?(options: O): boolean;
  /** True if its behavior depends on the reading of its wall clock, not only on intervals. Default: false. */
  usesTimeOfDay?(options: O): boolean;
  /** The parts of a request's context that affect how it serves the request. Default: none. */
  honors?(options: O): readonly ContextField[];
  /** The parts of a request's context that it passes on to the systems that it calls. Default: none. */
  readonly forwards?: readonly ContextField[];
  /** Lists the options that would have no effect in a scenario. A warning is printed for those that the scenario sets. */
  ineffectiveOptions?(options: O, usage: Usage): Ineffective;
  /**
   * Set if the program responds before it calls another system, as a queue does. The call graph may then have a cycle
   * through it.
   */
  readonly isAsync?: true;
  /**
   * The number of consumer groups, each of which gets every message. The program's measures are sums over these groups.
   * Default: 1.
   */
  consumerGroups?(options: O): number;
  /**
   * Whether the program acknowledges writes before it passes them on, as a write-behind cache does. Its reads may still
   * wait for a downstream call.
   */
  defersWrites?(options: O): boolean;
  /** Returns the workload kinds that it supports. Default: those that read and write keys. */
  workloads?(options: O): readonly string[];
}

/** The metadata that a request carries in addition to its operation. */
export type ContextField = "tenant" | "priority" | "deadline" | "cancellation";

/** Maps the dotted path of an option to the reason why it has no effect, or to false if it has one. */
export type Ineffective = Readonly<Record<string, string | false>>;

/**
 * A prefix for reasons in `Ineffective`. It means that the option's value is never used, although setting the option
 * may still change the run by replacing a default or by causing messages to be sent.
 */
export const NEVER_APPLIES = "never applies: ";

/** How a scenario uses a system, as far as that is known before a run. */
export interface Usage {
  readonly replicas: number;
  /** The number of nodes in the system that it calls; 0 if it calls none or several. */
  readonly calleeReplicas: number;
  /** The maximum number of requests that its callers have in flight at one node, or Infinity if no bound is known. */
  readonly maxInFlight: number;
  /** Whether one of its nodes may restart. */
  readonly restarts: boolean;
  /** Whether messages may have to wait for the CPU of one of its nodes, or for a pause to end. */
  readonly mayStall: boolean;
  /** Whether its nodes may have different options. */
  readonly hasNodeOptions: boolean;
  /** Whether one of its clocks has a negative offset or steps backward, so that it may read less than 0. */
  readonly hasClockBehind: boolean;
  /** Whether an `admin` fault sends it a command. */
  readonly isOperated: boolean;
  /** Whether any link uses connections. */
  readonly hasConnections: boolean;
  /** The kinds of request that can arrive. */
  readonly hasReads: boolean;
  readonly hasWrites: boolean;
  readonly hasDeletes: boolean;
  /** Whether any client sends session tokens. */
  readonly hasSessionTokens: boolean;
  /** The tenants that arriving requests name. */
  readonly tenants: ReadonlySet<string>;
  /** The reason why tenants cannot be distinguished, or false if they can. */
  readonly tenantProblem: string | false;
  /** A clause that explains why priorities never differ in this scenario, or false if they can differ. */
  readonly priorityProblem: string | false;
  /** The reason why no cancellation can arrive, or false if one can. */
  readonly cancellationProblem: string | false;
}
