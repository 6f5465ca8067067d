/** A program as a document is checked against it: what it answers, and what it needs. */
export interface ProgramFacts<O = unknown> {
  /** Every role that `roleOf` gives and notes tell; none when left out. */
  readonly roles?: readonly string[];
  /** Every kind of note that it writes; a claim about any other is refused. */
  readonly notes?: readonly string[];
  /** Every request that `onAsk` knows; none when left out. */
  readonly requests?: readonly string[];
  /** The request that asks a node to become the leader, which the other nodes may refuse. */
  readonly takeoverRequest?: string;
  /** For each request that stays in force, the request that undoes it. A crash of the node also does. Other requests act once. */
  readonly undoRequests?: Readonly<Record<string, string>>;
  /** How many nodes a command's `about` can name; none when left out. With `many`, `onAsk` is called once for each. */
  readonly commandTargets?: "one" | "many";
  /** Whether progress requires a majority of the replicas. False by default. */
  needsMajority?(options: O): boolean;
  /** True if a majority commits every update, so that the store stays correct and available without a minority. */
  readonly usesConsensus?: true;
  /** True if something other than its slots may limit its throughput, so that idle slots do not imply spare capacity. */
  hasOtherBottleneck?(options: O): boolean;
  /** Operations of clients that it always answers with `unsupported`; none when left out. */
  readonly refuses?: readonly string[];
  /** Partitions of its data, each key in one of them; with fewer keys some are idle. One unless given. */
  partitions?(options: O): number;
  /** Options that determine the format of messages or the placement of data, so that `nodeOptions` cannot set them; none when left out. */
  readonly sharedOptions?: readonly string[];
  /** A cluster of fewer replicas does nothing; 1 unless given. */
  readonly fewestReplicas?: number;
  /**
   * The use of a session's token (see `ClientRequest`): replicas look at it; none is needed, since no answer is old; or
   * tokens are ignored and answers may be old. `needless` unless given.
   */
  tokens?(options: O): "kept" | "needless" | "ignored";
  /** True when it takes `Cancel`: it stops work whose caller has gone. Nobody sends it one unless given. */
  readonly cancels?: boolean;
  /** True if it never calls `localTime` and its timers run on the monotonic clock: clock offset, drift and steps do not affect it. */
  readonly ignoresWallClock?: true;
  /** Names of the settings that it can be given while it runs (`Program.onChange`). */
  readonly changes?: readonly string[];
  /** True when its clients read and write the data of the system that it calls: these are held to that store's consistency. */
  readonly showsData?: true;
  /** Returns the name of the option, if it is set, that deduplicates writes but not compare-and-sets. A warning is printed if one can arrive. */
  deduplicatesOnlyWrites?(options: O): string | undefined;
  /** True if it keeps the write with the latest timestamp, and records the others in `discard` notes. Default: false. */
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
  /** True when it answers before it calls: requests may go round in a circle through it. */
  readonly answersFirst?: true;
  /** The number of consumer groups that each get every message. Its measures are sums over them. Default: 1. */
  consumerGroups?(options: O): number;
  /** Whether it acknowledges writes before it passes them on, although its reads may wait for a call. */
  defersWrites?(options: O): boolean;
  /** Kinds of workload whose operations it answers; those that read and write keys unless given. */
  answers?(options: O): readonly string[];
}

/** What a request carries in addition to its operation. */
export type ContextField = "tenant" | "priority" | "deadline" | "cancellation";

/** By the dotted path of an option: the reason why it has no effect, or false if it has one. */
export type Ineffective = Readonly<Record<string, string | false>>;

/** Starts the reason for a value that is never used. The setting may still change the run: it replaces a default, or sends messages. */
export const NEVER_APPLIES = "never applies: ";

/** How a scenario uses a system, as far as that is known before a run. */
export interface Usage {
  readonly replicas: number;
  /** The number of nodes in the system that it calls; 0 if it calls none or several. */
  readonly calleeReplicas: number;
  /** The most requests that its callers have in flight at one node; Infinity if no bound is known. */
  readonly maxInFlight: number;
  /** One of its nodes may restart. */
  readonly restarts: boolean;
  /** Messages may have to wait for the CPU of one of its nodes, or for a pause to end. */
  readonly mayStall: boolean;
  /** Its nodes may differ in their options. */
  readonly hasNodeOptions: boolean;
  /** One of its clocks has a negative offset or steps backward, so that it may read less than 0. */
  readonly hasClockBehind: boolean;
  /** True if an `ask` fault sends it an admin command. */
  readonly isOperated: boolean;
  /** Some link uses connections. */
  readonly hasConnections: boolean;
  /** The kinds of request that can arrive. */
  readonly hasReads: boolean;
  readonly hasWrites: boolean;
  readonly hasDeletes: boolean;
  /** Some clients send session tokens. */
  readonly hasSessionTokens: boolean;
  /** The tenants that arriving requests name. */
  readonly tenants: ReadonlySet<string>;
  /** Why the tenants cannot be told apart; false if they can. */
  readonly tenantProblem: string | false;
  /** A clause that explains why priorities never differ in this scenario, or false if they can differ. */
  readonly priorityProblem: string | false;
  /** Why no cancellation arrives; false if one can. */
  readonly cancellationProblem: string | false;
}
