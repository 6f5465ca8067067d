import type { PairOutcome } from "./lessons/pair.ts";
import type { Value } from "../history/index.ts";
import type {
  AssumedSetting,
  CapacityText,
  ClientLoadPlan,
  Coverage,
  EdgeTotals,
  EndpointTotals,
  Figure,
  Recovery,
  Diagnosis,
  Summary,
} from "../scenario/index.ts";
import type { InputError, Result } from "../base/index.ts";
import {
  type DisplayKind,
  type Note,
  type PartitionView,
  type ShardView,
  type PendingMessage,
  type RecordedEntry,
  type ReplicaSlot,
  type ResourceView,
} from "../runtime/index.ts";
import type { TraceColumns } from "../kernel/index.ts";
import type { RunDiagrams } from "./diagrams/diagram-data.ts";
import type { ExportedFile, ExportFormat } from "./exports/format.ts";

/**
 * The interface through which a front end (the web app or a test) drives a simulation session. The engine runs in a
 * worker, so every call is asynchronous and returns plain data or transferable typed arrays.
 *
 * - `open(source)` parses, validates and builds a scenario. On error, nothing changes.
 * - `advance(ms)` simulates for that much wall-clock time and returns what is new since the last call.
 * - `frame({ event })` returns the exact state after an event by replaying from the nearest checkpoint.
 * - `edit(change)` creates a branch (a variant of the run) that resumes from the last checkpoint before the change.
 *
 * The engine computes the run ahead of the playback position, which only the front end tracks.
 */
export interface SessionApi {
  /**
   * Preloads the code that parses and edits scenario text. Otherwise the first call that needs it waits for it to load.
   */
  prepare(): Promise<void>;
  /** Opens a scenario at time 0 with a single branch, `main`. On failure, the previous scenario stays open. */
  open(source: ScenarioSource): Promise<Result<RunInfo, readonly InputError[]>>;
  /**
   * Restores a branch tree from a link, a file or browser storage. A saved tree contains no simulation results, so its
   * active branch is simulated again.
   */
  restore(saved: SavedRun): Promise<Result<RunInfo, readonly InputError[]>>;
  /** Returns the branch tree as JSON data for `restore`. */
  save(): Promise<SavedRun>;
  /**
   * Simulates a branch for about `wallMs` (at most 200) and returns the new results. `branch` defaults to the active
   * branch. Returns early once the simulation has passed the virtual time `awaitedUs`.
   */
  advance(wallMs: number, branch?: number, awaitedUs?: number): Promise<Progress>;
  /**
   * Returns the exact state immediately after `event`, or the initial state for -1. With `hash`, includes the state's
   * digest.
   */
  frame(at: { readonly event: number; readonly hash?: boolean; readonly branch?: number }): Promise<Frame>;
  /** Returns the details of an event, or undefined if the simulation has not reached that event yet. */
  event(index: number, branch?: number): Promise<EventDetail | undefined>;
  /**
   * Edits the scenario. An edit never changes the current run. It creates and activates a new branch, which is a
   * variant of the run, and the previous run remains as its own branch.
   *
   * If the next edit changes the same setting or fault again, it replaces the new branch instead of adding another.
   */
  edit(change: Change): Promise<Result<RunInfo, readonly InputError[]>>;
  /** Activates the branch before the last edit. `redo` reverses this. */
  undo(): Promise<RunInfo>;
  redo(): Promise<RunInfo>;
  /**
   * Activates a branch. Set `fresh` if the caller has discarded its data for the branch, so that everything is sent
   * again.
   */
  show(branch: number, fresh?: boolean): Promise<RunInfo>;
  /** Returns the same result as `show` without activating the branch, for comparing it with the active one. */
  info(branch: number, fresh?: boolean): Promise<RunInfo>;
  rename(branch: number, name: string): Promise<RunInfo>;
  /** Deletes a branch and its descendants. `main` cannot be deleted. */
  remove(branch: number): Promise<RunInfo>;
  /** Returns the time series (`RunInfo.measures`) computed so far, starting at sample index `from`. */
  samples(from: number, branch?: number): Promise<SampleRows>;
  /** Returns what is known about the active branch before it has run. */
  forecast(): Promise<RunForecast>;
  /** Evaluates checks, claims and metrics on the run so far. The results are final once the run is done. */
  evaluate(branch?: number): Promise<RunReport>;
  /** Returns the outcomes of the scenario's `pair` and the values that its claims compare, in the finished active branch. */
  measure(): Promise<Measurements>;
  /**
   * Like `evaluate`, but gives up if confirming a verdict takes long additional runs, which would block all other calls.
   * It then returns the branch as a saved run, for another session to simulate and evaluate.
   */
  evaluateOrDefer(branch?: number): Promise<RunReport | DeferredEvaluation>;
  /**
   * Opens, simulates and evaluates a run that another session has deferred.
   *
   * @param onProgress - Receives the fraction of the maximum number of events that has been simulated. An evaluation
   *   ends as soon as its verdict is confirmed, usually well before the fraction reaches 1.
   */
  evaluateDeferred(run: DeferredEvaluation, onProgress: (fraction: number) => void): Promise<RunReport>;
  /**
   * Returns the causes of a check's violation in chronological order. The list is empty if the violation is not tied to
   * an event.
   */
  story(of: Pick<CheckView, "event" | "witness">, branch?: number): Promise<readonly StoryLine[]>;
  /** Returns the requests that a client sent for an operation, in order. */
  attempts(of: AttemptsQuery, branch?: number): Promise<readonly AttemptInfo[]>;
  /** Returns the calls, work and waits that an operation caused in all systems. */
  steps(of: StepsQuery, branch?: number): Promise<RequestSteps>;
  /** Returns the contents of the architecture diagram, and the sequence diagrams of the part that has been simulated. */
  diagrams(): Promise<RunDiagrams>;
  /**
   * Traces an update through all systems if `operationId` is set. Otherwise, returns the latest requests for the key.
   */
  follow(of: FollowQuery, branch?: number): Promise<FollowResult>;
  /** Returns the first event at which two branches differ, or undefined if their computed parts match. */
  divergence(a: number, b: number): Promise<Divergence | undefined>;
  /** Validates a scenario without opening it. Works even if no scenario is open. */
  check(text: string): Promise<readonly InputError[]>;
  /**
   * Estimates the capacity of a scenario without running it, or returns undefined if the text is invalid. With
   * `addsSimulated`, it adds the values of the active branch so far, if that branch has the same text.
   */
  capacity(text: string, addsSimulated: boolean): Promise<CapacityText | undefined>;
  exportRun(format: ExportFormat, branch?: number): Promise<ExportedFile>;
}

export interface RunForecast {
  /** The part of `RunReport.warnings` that follows from the scenario alone. */
  readonly warnings: readonly string[];
  /** If the load makes the run slow, a sentence that says so. */
  readonly largeRun: string | undefined;
}

/** An edit. `fault` is an index into the `faults:` list of the active branch's scenario. */
export type Change =
  | { readonly do: "inject"; readonly atUs: number; readonly yaml: string }
  /** `yaml` is the fault entry without its `at`. */
  | { readonly do: "fault-text"; readonly fault: number; readonly yaml: string }
  | { readonly do: "fault-time"; readonly fault: number; readonly atUs: number }
  | { readonly do: "fault-mute"; readonly fault: number; readonly muted: boolean }
  | { readonly do: "fault-delete"; readonly fault: number }
  /** A parameter name or scenario path, and its new value as text. */
  | { readonly do: "set"; readonly path: string; readonly value: string }
  /** Several settings that form one branch, which is named `name`. */
  | { readonly do: "variant"; readonly name: string; readonly set: RunInfo["set"] }
  | { readonly do: "seed"; readonly seed: string }
  /**
   * Replaces the scenario text. The run normally keeps its current seed. With `usesFileSeed`, it switches to the seed
   * in the new text in either of these cases:
   *
   * - The new text specifies a different seed than the old text.
   * - The new text is an entirely different scenario.
   */
  | { readonly do: "text"; readonly text: string; readonly usesFileSeed?: boolean | undefined };

/** A branch in the tree: a scenario and seed, and how they were derived from the parent's. */
export interface BranchInfo {
  /** Branch ID. `main` has ID 0. */
  readonly id: number;
  readonly name: string;
  readonly parent?: number;
  /** The time at which the run diverges from its parent, in microseconds, or Infinity if it never does. */
  readonly divergeUs: number;
  readonly seed: string;
  /** A description of the edit, such as `crash n3 at 2.1 s` or `loss: 0.1`. */
  readonly description: string;
  /** What each of the edits since the parent changed. */
  readonly edits: readonly ("text" | "seed" | "variant" | "setting" | "question" | "fault")[];
  readonly computedUs: number;
  readonly done: boolean;
  readonly fingerprint?: string;
}

/**
 * The first difference between two branches. `a` and `b` describe each branch's event, or are "the run is over" for a
 * branch that has ended.
 */
export interface Divergence {
  readonly event: number;
  readonly timeUs: number;
  readonly a: string;
  readonly b: string;
}

/** A serialized branch tree, as stored in run files, links and browser storage. */
export interface SavedRun {
  readonly lightcone: "run";
  readonly version: 1;
  /** The engine version that saved the run. Other versions may produce different results. */
  readonly engine: string;
  readonly file: string;
  /** The scenario text as opened, before `set` is applied. */
  readonly text: string;
  /** The seed of the original, unedited run, which is the root branch (named `main`). */
  readonly seed: string;
  readonly set: readonly (readonly [path: string, value: string])[];
  /**
   * All branches except `main`, with parents before children. A branch's `parent` field counts `main` as 0,
   * `branches[0]` as 1, `branches[1]` as 2, and so on.
   */
  readonly branches: readonly SavedBranch[];
  /** The active branch: 0 for `main`, or i for `branches[i - 1]`. */
  readonly shown: number;
  /** The active branch's fingerprint, if it ran to completion. */
  readonly fingerprint?: string;
}

export interface SavedBranch {
  readonly name: string;
  readonly parent: number;
  readonly changes: readonly Change[];
}

export interface ScenarioSource {
  /** The file name to use in messages, such as `scenarios/consensus/first-election.yaml`. */
  readonly file: string;
  readonly text: string;
  /**
   * The parsed form of `text`, if it is a gallery scenario. It lets the scenario open without the YAML parser and most
   * of the validation, so it must be valid.
   */
  readonly data?: unknown;
  readonly seed?: string;
  /** Overrides, each a parameter name or scenario path with its new value as text. */
  readonly set?: readonly (readonly [path: string, value: string])[];
}

/** Static information about a run. */
export interface RunInfo {
  readonly title: string;
  readonly file: string;
  readonly concept: string;
  readonly seed: string;
  readonly engine: string;
  readonly untilUs: number;
  readonly nodes: readonly NodeInfo[];
  /** The call graph between systems and client groups, by name. Empty if the run has only one system. */
  readonly calls: readonly { readonly from: string; readonly to: string }[];
  /** The systems and client groups on which each rule acts. */
  readonly ruleTargets: RunInfo["calls"];
  /**
   * Whether the run records only metrics (`run.record: metrics`). It then has no history, and its trace has only ten
   * periodic records per second.
   */
  readonly isCounted: boolean;
  /** The names of the metrics that the scenario reports, without their clauses. */
  readonly metricNames: readonly string[];
  /** The per-node time series. Empty if no system is a service. */
  readonly measures: readonly MeasureInfo[];
  /** Node positions from the scenario, by name, as fractions of the topology view's width and height. */
  readonly positions: Readonly<Record<string, readonly [x: number, y: number]>>;
  /** The summary of a scenario that has no lesson or question to introduce it. */
  readonly introduction?: string | undefined;
  /** The key figure, if the scenario declares one. See `figureOf`. */
  readonly figure?: Figure | undefined;
  /** The measurements in `view.observed` by series, as times in microseconds and values in the series' unit. */
  readonly observed?: Readonly<Record<string, readonly (readonly [number, number])[]>> | undefined;
  /**
   * The settings of each of the key figure's `variants`, which apply to the scenario as written. Undefined if an
   * edit has changed a setting that they compare.
   */
  readonly variantSettings?: readonly RunInfo["set"][] | undefined;
  /** The client policies that `reconfigure` faults set. */
  readonly policyChanges?: readonly {
    readonly atUs: number | undefined;
    readonly policy: NodeInfo["policy"];
  }[];
  /** Message and timer names, indexed by `TraceColumns.tag` for deliveries, drops and timers. */
  readonly tags: readonly TagInfo[];
  /** The fault plan: the scenario's entries in order, followed by those that a nemesis generated. */
  readonly faults: readonly FaultInfo[];
  readonly params: readonly ParamInfo[];
  /**
   * Whether the original scenario's lesson no longer applies, because edits removed the reference to it or replaced the
   * whole scenario.
   */
  readonly isLessonDetached?: boolean;
  /**
   * Whether the quiz question that asks the user to predict the outcome (`predict`) was added or changed by an edit,
   * instead of coming from the scenario as it was opened.
   */
  readonly hasOwnQuestion?: boolean;
  /** The names of the parameters that have the value in the scenario's file, even if `set` overrides them. */
  readonly unchangedParams?: readonly string[];
  /**
   * The scenario text after the last edit that added, removed or renamed a component, if there was one. In earlier
   * texts, the same name may refer to another component.
   */
  readonly restructuredText?: string | undefined;
  /**
   * Identifies the run that the quiz question (`predict`) was written for. Set only if the settings or the seed have
   * changed since then. In that case, the answer that the question marks as correct may be wrong for the current run.
   */
  readonly questionWrittenFor?:
    | { readonly branch: number; readonly text: string; readonly seed: string }
    | undefined;
  /**
   * The lesson's claims that apply to this scenario with other settings, such as another parameter value, rather than
   * to this run. `set` lists those settings, each as a parameter name or path with its value.
   */
  readonly claimsElsewhere: readonly {
    readonly description: string;
    readonly set: readonly (readonly [path: string, value: string])[];
  }[];
  /** The searches that apply to the scenario. */
  readonly searches?: readonly ("threshold" | "fuzz")[];
  /** All claims that have a `with` key, whether or not they apply to this run, except those about a pair's second side. */
  readonly thingsToTry?: RunInfo["claimsElsewhere"];
  /** Set if the lesson shows this run next to a second one. */
  readonly pair?: PairInfo;
  /**
   * The scenario's multiple-choice question, which asks the user to predict what will happen in the run. Times are
   * strings, such as `1200us`.
   */
  readonly predict?: {
    readonly question: string;
    readonly choices: readonly string[];
    /** One-based index of the correct choice. */
    readonly answer: number;
    readonly at?: string;
    readonly revealAt?: string;
    readonly explanation?: string;
  };
  /**
   * The model that the client history is checked against. Absent unless the clients call a single system that stores
   * data.
   */
  readonly historyModel?: string;
  /**
   * The name of the system that the clients call, if that system is in front of the store, as a cache is. Absent if the
   * clients call the store directly or their history is not checked against a model.
   */
  readonly historyFront?: string;
  readonly assumptions: readonly string[];
  /** The entries of the scenario's `assumptions` whose settings still have the assumed values. */
  readonly assumedSettings?: readonly AssumedSetting[];
  /**
   * The kinds of trace annotations, such as "rebalance", that this run's programs declare as notable. Playback can stop
   * at them, as it can at the events that are notable in every run, such as faults and elections.
   */
  readonly keyEvents: readonly string[];
  /**
   * This run's branch ID, and the list of all branches. If the user edits one setting or fault several times in a row,
   * only the branch from the last of those edits is listed.
   */
  readonly branch: number;
  readonly branches: readonly BranchInfo[];
  /** A notice about how the run was opened, such as that the link came from another engine version. */
  readonly notice?: string;
  /**
   * Tells the caller which of its existing data is also valid for this branch, and therefore is not sent again. From
   * the branch with ID `keepFrom`, the caller keeps:
   *
   * - the first `keepRecords` trace records
   * - the first `keepNotes` annotations
   * - the first `keepHistory` history entries
   *
   * After an edit that creates a branch, `keepFrom` is the branch that was edited. Otherwise, it is this branch's own
   * ID. The counts are 0 after `open`.
   */
  readonly keepFrom: number;
  readonly keepRecords: number;
  readonly keepNotes: number;
  readonly keepHistory: number;
  readonly canUndo: boolean;
  readonly canRedo: boolean;
  /** The current scenario text, including edits. */
  readonly text: string;
  /**
   * Whether the edits go beyond overriding values. If so, reproducing the run requires `text` instead of `file` and
   * `set`.
   */
  readonly isEdited: boolean;
  /**
   * The overridden settings, each a parameter name or scenario path with its value. The overrides that were passed to
   * `open` come first, followed by those from later edits.
   */
  readonly set: readonly (readonly [path: string, value: string])[];
  /**
   * The file name for saving the scenario, such as `leader-partition.crash-n3-at-2-s.yaml`. For an edited scenario, the
   * command that reproduces the run refers to the file by this name.
   */
  readonly fileName: string;
  /** The command that reproduces this run: `npx lightcone run … --seed …`. */
  readonly command: string;
}

/** The scenario's `pair` section. */
export interface PairInfo {
  readonly sides: readonly [PairSide, PairSide];
  /** The settings in which the second side differs from the first. */
  readonly set: RunInfo["set"];
  /** The rows of the outcome table. Each names either a check or a metric. */
  readonly outcomes: readonly {
    readonly label: string;
    readonly check?: string | undefined;
    readonly metric?: string | undefined;
  }[];
}

export interface Measurements {
  readonly outcomes: readonly (PairOutcome & { readonly label: string })[];
  /** The left side of each claim. Undefined if the run does not determine it, as for an event that did not happen. */
  readonly operands: readonly (number | undefined)[];
}

interface PairSide {
  readonly name: string;
  readonly description: string | undefined;
}

export interface AdminCommands {
  readonly commands: readonly string[];
  /** Whether a command can name other nodes as its `target`. */
  readonly hasTargets: boolean;
  /** The commands that take no target, despite `hasTargets`. */
  readonly targetlessCommands?: readonly string[];
}

export interface NodeInfo {
  readonly name: string;
  readonly kind: "replica" | "client";
  readonly program: string;
  /** How the node's group is drawn. */
  readonly displayKind: DisplayKind | "clients";
  /** Whether the node responds before it forwards a request, as a queue does. */
  readonly isAsync?: true;
  /**
   * The name of the system or client group that the node belongs to. Set only if the run has more than one system or
   * client group to tell apart.
   */
  readonly group?: string;
  /** The node's region under `network.regions`. */
  readonly region?: string;
  /** The admin commands that the node accepts, if any. */
  readonly admin?: AdminCommands;
  /** For a node of a shard, the name of the sharded system. */
  readonly shardOf?: string;
  /** Set for a node of a replica set. `controller` is the ID of the node that starts and stops it. */
  readonly slot?: ReplicaSlot & { readonly controller: number };
  /** Whether the node is `initiallyDown`. */
  readonly isSpare?: true;
  /** For a client, the system that it calls, if the run has several. */
  readonly calls?: string;
  /** For a client node that several clients share, their number. */
  readonly users?: number;
  /** For a client, its workload kind. */
  readonly workload?: string;
  /** Whether the client generates operations, instead of only following a script. */
  readonly hasLoad?: true;
  /** For a client, the latency threshold of its SLO, if it has one. */
  readonly sloLatencyUs?: number;
  /** Whether the client is open-loop, with a rate that the `load` fault can change. */
  readonly hasRate?: true;
  /** For a client, its availability SLO as a fraction of operations, if it has one. */
  readonly slo?: number;
  /** For a client, the initial timeout of one attempt and the limit on attempts. Each is very large if it is unlimited. */
  readonly policy?: { readonly timeoutUs: number; readonly maxAttempts: number };
  /** Whether the node sends hedged requests. */
  readonly isHedging?: true;
  /** The CPU time that the node spends on each event, if any. */
  readonly cpuPerEventUs?: number;
  /** For a client, its configured load. */
  readonly load?: ClientLoadPlan;
  /**
   * Whether the node's system can make progress only while a majority of its replicas can reach each other, as in Raft.
   */
  readonly needsMajority?: true;
  /**
   * Whether the node's throughput may be bounded by its CPU, a caller's limit, or another limit besides its
   * concurrency.
   */
  readonly hasOtherBottleneck?: true;
  /** The protocol's name for a leadership period, such as "epoch". Default: "term". */
  readonly termLabel?: string;
}

/**
 * Identifies a time series of one node. There are two kinds:
 *
 * - A value that is read at each sample, such as `queued`.
 * - A result that is tracked between samples. For example, `peak queued` is the exact maximum of `queued` since the
 *   previous sample.
 */
export interface MeasureInfo {
  readonly node: number;
  readonly name: string;
}

export interface TagInfo {
  readonly name: string;
  readonly family: "append" | "vote" | "client" | "other" | "timer";
  readonly reply: boolean;
}

export interface FaultInfo {
  readonly atUs: number;
  readonly text: string;
  /** The name to display instead of one that is derived from `text`. */
  readonly label?: string;
  /** Whether the fault was added after the scenario was opened. */
  readonly isManual: boolean;
  /** Whether the fault is disabled. Its marker is still displayed. */
  readonly disabled: boolean;
  /** Index in the scenario's `faults:` list. Absent for nemesis faults and for nodes that are initially down. */
  readonly entry?: number;
  /** The fault as written in the scenario's `faults:` list, without its time, as one line of YAML. */
  readonly yaml?: string;
}

export interface ParamInfo {
  readonly name: string;
  readonly path: string;
  readonly value: string;
  /** The accepted values: a numeric or duration range, or a list. */
  readonly range?: readonly [low: string, high: string];
  readonly choices?: readonly string[];
  /** The text with which the UI labels this parameter, if the scenario specifies one. Default: `name`. */
  readonly label?: string;
}

/**
 * The result of `SessionApi.advance`: the simulation output that is new since the previous call for the same branch.
 * Typed arrays are transferred from the worker instead of copied.
 */
export interface Progress {
  readonly columns: TraceColumns;
  readonly notes: readonly Note[];
  readonly history: readonly RecordedEntry[];
  readonly violations: readonly ViolationInfo[];
  /**
   * The complete list of the run's faults so far. If it is absent, keep using the list from an earlier result, because
   * `advance` does not recompute it on every call. The final result of a run with faults always includes it.
   */
  readonly faults?: readonly FaultSpan[];
  /**
   * Messages that were sent but neither handled nor dropped, and so have no trace record. Absent while the run is still
   * in progress, and for a run that records only metrics.
   */
  readonly pending?: readonly Pick<PendingMessage, "from" | "to" | "tag" | "cause" | "dueUs" | "arrivalUs">[];
  /** The steps of the requests that `view.figure.trace` selects. Absent until the run is done. */
  readonly traced?: readonly TracedStep[];
  readonly computedUs: number;
  readonly events: number;
  readonly done: boolean;
  /** The name of the limit that stopped the run early, if any. */
  readonly budget?: string;
  /**
   * A hash that identifies the run's execution, as 16 hexadecimal digits, for checking that a rerun is identical.
   * Present once the run is done.
   */
  readonly fingerprint?: string;
}

/**
 * The interval during which a fault is active. An ongoing fault has no end, and an instantaneous fault ends at its
 * start.
 */
export interface FaultSpan {
  readonly id: number;
  readonly event: number;
  readonly startUs: number;
  readonly endUs?: number;
  readonly endEvent?: number;
  /** A description, such as `partition n1 n2 | n3 n4 n5`. */
  readonly text: string;
  /** The first word of `text`, such as `partition`, `crash` or `heal`. */
  readonly kind: string;
  /** The IDs of the nodes that the fault targets, such as the node that a `crash` stops. */
  readonly nodes: readonly number[];
  /** The sides of a partition. */
  readonly groups?: readonly (readonly number[])[];
}

/** Samples in chronological order. Values are 0 while a node is down. */
export interface SampleRows {
  readonly timesUs: Float64Array;
  /** Values in row-major order, with one column per entry of `RunInfo.measures`. */
  readonly values: Float64Array;
}

/**
 * Identifies a client operation by the event that started it. `untilUs` is its completion time, or the end of the
 * computed run.
 */
export interface AttemptsQuery {
  readonly event: number;
  readonly process: number;
  readonly node: number;
  readonly untilUs: number;
}

export interface AttemptInfo {
  /** One-based attempt number. */
  readonly number: number;
  /** The event that delivered or dropped the request, or the event that sent it if it is still pending. */
  readonly event: number;
  readonly sentUs: number;
  /** The destination node. For a request through a load balancer, this is the selected backend. */
  readonly to: string;
  readonly isLost: boolean;
  /**
   * The time at which the client received the response to this attempt, in microseconds. Absent if no response arrived.
   */
  readonly respondedUs?: number;
  /** `ok` or a short error code. */
  readonly result?: string;
}

/** Identifies a client operation. `completeUs` is Infinity until it completes. */
export interface StepsQuery {
  readonly index: number;
  readonly invokeEvent: number;
  readonly completeUs: number;
}

export interface RequestSteps {
  /** The request's steps in pre-order, up to a maximum number. */
  readonly steps: readonly StepInfo[];
  /** The number of steps left out because of that maximum. */
  readonly omitted: number;
  /** The time up to which the steps are known. */
  readonly untilUs: number;
}

/** A span of a request's trace. */
export interface StepInfo {
  readonly id: number;
  /** The number of steps that enclose this one. */
  readonly depth: number;
  /** A `scope`, such as a saga or a held lock, only encloses other steps. */
  readonly kind: "call" | "work" | "wait" | "scope";
  /** A description, such as `call stock.reserve` or `wait for pool db`. */
  readonly text: string;
  readonly event: number;
  readonly startUs: number;
  /** Infinity if the step has not ended. */
  readonly endUs: number;
  readonly error: string | undefined;
}

/** A call that a request causes, or a period in which it holds or waits for a lock or pool. */
export interface TracedStep {
  /** The index of the client operation. */
  readonly operation: number;
  readonly kind: "call" | "hold" | "wait";
  /** The callee of a call, and otherwise the client. */
  readonly node: number;
  /** The lock or pool. Empty for a call. */
  readonly resource: string;
  readonly startUs: number;
  /** Infinity if the step has not ended. */
  readonly endUs: number;
  readonly hasFailed: boolean;
}

export interface FollowQuery {
  readonly key: string;
  /**
   * The ID of one write operation to trace through all the systems that it passes. If omitted, the query returns the
   * latest requests for `key`, from any operation.
   */
  readonly operationId?: number;
  /**
   * The trace index from which to search for the requests that this query follows. The search for one write
   * (`operationId`) runs forward from that index. The search for the latest requests on a key runs backward from it.
   */
  readonly event: number;
  /**
   * The result of the previous query for the same `operationId`. Each query scans only part of the trace, so pass this
   * to resume the search.
   */
  readonly before?: FollowResult;
}

export interface FollowResult {
  /**
   * The requests that match the query, in the order in which they were sent. This can differ from the order in which
   * they were handled, for example if a receiver was stalled.
   */
  readonly hops: readonly HopInfo[];
  /**
   * The last trace index that the search has scanned, from which a follow-up query resumes. Infinity for a query
   * without `operationId`, which needs no follow-up.
   */
  readonly untilEvent: number;
}

/** A request from one node to another. */
export interface HopInfo {
  /** Index of the record that sent the request. */
  readonly event: number;
  readonly sentUs: number;
  readonly from: number;
  readonly to: number;
  /**
   * `session` is the RPC session of the sender (`ClientRequest.session`), and `id` is the request's number within that
   * session.
   */
  readonly session: number;
  readonly id: number;
  /** A description of the request, such as `write 7` or `read`. */
  readonly request: string;
  readonly isLost: boolean;
  /** Absent if no response arrived. */
  readonly respondedUs?: number;
  /** The value read (such as `= 7`), `ok`, or a short error code. */
  readonly result?: string;
}

export interface ViolationInfo {
  readonly invariant: string;
  readonly event: number;
  readonly timeUs: number;
  readonly node: number;
  readonly message: string;
}

/** The complete simulation state at one point in time. Node IDs index `RunInfo.nodes`. */
export interface Frame {
  readonly event: number;
  readonly timeUs: number;
  readonly nodes: readonly NodeFrame[];
  readonly messages: readonly InFlight[];
  /** The sides of each active partition. */
  readonly partitions: readonly (readonly (readonly number[])[])[];
  /** Directed links that are cut or degraded. */
  readonly links: readonly LinkFrame[];
  /** The requests that have ended so far, by endpoint and by edge. Absent if the scenario has no `services`. */
  readonly endpoints?: readonly EndpointTotals[];
  readonly edges?: readonly EdgeTotals[];
  /** A hash of all node states as 16 hexadecimal digits, if requested. */
  readonly stateHash?: string;
}

/** The part of a replica's data that the topology view shows. */
export interface ReplicaValues {
  readonly shown: readonly {
    readonly key: string;
    /** The value that the replica stores, or null if it has none. */
    readonly stored: Value;
    /** The form of `stored` to display, such as `leased` for the record of a lease. Do not compare it. */
    readonly value: Value;
    /** Whether a replica that has applied more updates has a different value. */
    readonly isBehind: boolean;
  }[];
  /** Whether a value conflicts with that of another replica, and not because of replication lag. */
  readonly hasDiverged?: boolean;
  /** Whether the replica leads a term, and no other replica leads a later one. */
  readonly isLatestLeader?: boolean;
  /** Number of other keys that the replica stores. */
  readonly otherKeys: number;
}

export interface NodeFrame {
  readonly status: NodeStatus;
  readonly role?: string;
  readonly term?: number;
  readonly rows: readonly (readonly [label: string, value: string])[];
  /** A status of two or three words, displayed next to a node that has no role. */
  readonly brief?: string;
  /** Number of messages per sender that are queued because the node is busy or paused. Absent if there are none. */
  readonly queuedFrom?: Readonly<Record<number, number>>;
  /** For a replica of a store, its values. */
  readonly values?: ReplicaValues;
  /** For a shard router, its shards. */
  readonly shards?: readonly ShardView[];
  /** For a stream, its partitions. */
  readonly partitions?: readonly PartitionView[];
  /** For a service, its pools and locks. */
  readonly resources?: readonly ResourceView[];
  /** The states that stop the node's requests although it is up, such as `Circuit breaker open`. */
  readonly obstacles?: readonly string[];
  /** The latest entries of the node's log. */
  readonly log?: readonly {
    readonly index: number;
    readonly term: number;
    readonly label: string;
    readonly committed: boolean;
  }[];
  readonly clock: { readonly localUs: number; readonly driftPpm: number };
  readonly disk: {
    readonly cells: readonly (readonly [string, string])[];
    readonly files: readonly (readonly [string, number])[];
    readonly pendingWrites: number;
    readonly pendingSyncs: number;
    readonly lying: boolean;
  };
  readonly timers: readonly { readonly name: string; readonly dueUs: number }[];
}

export interface InFlight {
  readonly from: number;
  readonly to: number;
  readonly tag: number;
  readonly sentUs: number;
  readonly arrivesUs: number;
  /** The trace index of the event during which the message was sent. */
  readonly cause: number;
  /**
   * Whether the simulator has already decided to drop the message at its arrival time, because of random packet loss or
   * a fault.
   */
  readonly willDrop: boolean;
  /** Whether the link is currently cut. The message is dropped if the link is still cut at its arrival time. */
  readonly blocked: boolean;
  readonly text: string;
}

export interface LinkFrame {
  readonly from: number;
  readonly to: number;
  readonly kind: "partition" | "cut" | "slow-link" | "packet-loss" | "duplicate" | "reorder";
}

export interface EventDetail {
  readonly index: number;
  readonly timeUs: number;
  readonly node: number;
  /** A description, such as `n4 receives RequestVoteReply from n5: granted, term 4`. */
  readonly text: string;
  readonly notes: readonly string[];
  /** The causal chain from this event back to a client request, an initial timer or a fault. */
  readonly why: readonly {
    readonly index: number;
    readonly timeUs: number;
    readonly node: number;
    readonly text: string;
    /**
     * The number of consecutive events that this step of the causal chain stands for. It exceeds 1 if repeated firings
     * of a timer were collapsed into one step.
     */
    readonly times: number;
  }[];
}

/** One cause of a violation. A `state` line shows the replicas' contents at the time of the response. */
export interface StoryLine {
  readonly kind: "fault" | "leader" | "call" | "state";
  readonly timeUs: number;
  readonly event: number;
  readonly text: string;
}

export interface RunReport {
  /**
   * The run's most important finding, such as a violated check, followed by its other findings in order of importance.
   */
  readonly summary: Summary;
  /** The scenario's `view.result`, with the values of this run. */
  readonly lessonResult?: string;
  readonly done: boolean;
  /** The client requests by outcome, from which the summary computes the success rate. */
  readonly requests: Readonly<Record<"started" | "succeeded" | "failed", number>>;
  readonly operations: {
    readonly invoke: number;
    readonly ok: number;
    readonly fail: number;
    /**
     * The number of operations whose outcome is unknown, as in Jepsen's `:info`. Includes the operations that are still
     * in flight.
     */
    readonly info: number;
    readonly inFlight: number;
  };
  readonly checks: readonly CheckView[];
  readonly claims: readonly {
    /**
     * Whether the scenario's settings were changed since the claim was written. The verdict still says whether the
     * claim's condition (`expect`) holds. It does not confirm or refute the claim's sentence (`description`), which
     * describes the original settings.
     */
    readonly isForOtherSettings?: true;
    readonly description: string;
    readonly expect: string;
    readonly verdict: Verdict;
    readonly found: string;
    /** For a false claim, the failed comparisons and their values. */
    readonly failed?: string;
  }[];
  /** Metric values. `unit` is empty for counts. */
  readonly metrics: readonly (readonly [name: string, value: number | null, unit: "ms" | "per s" | ""])[];
  /** For each metric without a value, the reason, if known. */
  readonly whyUnknown?: Readonly<Record<string, string>>;
  /** Caveats by metric name, such as "an upper bound". */
  readonly metricNotes?: Readonly<Record<string, string>>;
  /** For each latency or availability metric, the requests that it is computed from. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  /** Whether the system recovers after its last fault. Absent for a run without faults or load. */
  readonly recovery?: Recovery;
  /** The bottleneck and the feedback loop that keeps it saturated. Absent until the run is done, and without load. */
  readonly diagnosis?: Diagnosis;
  /** Warnings about the scenario and about faults that had no effect. Absent if there are none. */
  readonly warnings?: readonly string[];
  /**
   * The end of the period of normal behavior that the recovery analysis compares against, in microseconds. It is the
   * start of the first fault or load change, not counting initial setup such as a ramp up to normal load. Absent if
   * `recovery` is absent.
   */
  readonly baselineEndUs?: number;
  /** IDs of the faults that had no effect in this run. Absent if there are none. */
  readonly skippedFaultIds?: readonly number[];
  /**
   * The settings that never came into play in this run, such as a timeout that never expired, each with a short
   * explanation. Absent if there are none.
   */
  readonly untriggered?: readonly { readonly setting: string; readonly evidence: string }[];
  /**
   * Number of acknowledged updates that the store discarded. Absent if there are none or a metric already reports them.
   */
  readonly discarded?: number;
}

export type Verdict = "valid" | "invalid" | "unknown";

export interface CheckView {
  readonly name: string;
  /**
   * A label to display instead of `name`, if the name would overstate the verdict. For example, a passed
   * `at-least-once` check is labeled "No update lost", because it does not show that every update was delivered.
   */
  readonly label?: string | undefined;
  /** A one-sentence statement of the property, with its source. */
  readonly description: string;
  /** `inapplicable` means that the program does not guarantee the property with these options. */
  readonly verdict: Verdict | "inapplicable";
  /** Present if the scenario expects a violation, in which case `invalid` is the passing result. */
  readonly expected?: "invalid";
  /** A one-sentence explanation of the verdict, or of which budget ran out. */
  readonly why: string;
  /** The event that exhibits the violation. */
  readonly event?: number;
  /** Indexes of history entries that make up the witness. */
  readonly witness?: readonly number[];
  /** For a violated delivery check, the times at which the violating updates started. */
  readonly violationTimesUs?: readonly number[];
}

/** A finished run whose evaluation is left to another session. */
export interface DeferredEvaluation {
  readonly deferred: SavedRun;
  /** The number of events in the run. */
  readonly events: number;
}

/** `down` is a crash. A `stopped` node belongs to a replica set, and its controller has not started a process on it. */
export type NodeStatus = "up" | "down" | "paused" | "stopped";
