import type { ClientLoadPlan, Coverage, Recovery, Summary } from "../scenario/index.ts";
import type { InputError, Result } from "../base/index.ts";
import type { PendingMessage, Note, PartitionView, RecordedEntry } from "../runtime/index.ts";
import type { TraceColumns } from "../kernel/index.ts";
import type { ExportedFile, ExportFormat } from "./exports/format.ts";

/**
 * The questions that a face (the page, a test) can ask a session. The engine behind it runs in a worker; every answer is plain
 * data or transferable typed arrays, every call is asynchronous there.
 *
 *   page                         worker
 *     open(source) ───────────▶  parse, check, build; error → Result, nothing changes
 *     advance(ms)  ───────────▶  runs ahead for that long, answers with what is new since the last answer
 *     frame({ event }) ───────▶  exact state after that event: nearest checkpoint, re-executed
 *     edit(change) ───────────▶  another branch, same prefix: goes on from the last checkpoint before the change
 *
 * The run is computed ahead of the playhead; the playhead itself is the page's.
 */
export interface SessionApi {
  /** Has loaded what reads and changes documents' texts, which the first question that needs it waits for otherwise. */
  prepare(): Promise<void>;
  /** Opens a scenario at time 0, as the only branch, `main`. What was open before stays when this fails. */
  open(source: ScenarioSource): Promise<Result<RunInfo, readonly InputError[]>>;
  /** Opens what a link, a file or the browser's storage holds: the whole tree, its shown branch computed anew. */
  restore(saved: SavedRun): Promise<Result<RunInfo, readonly InputError[]>>;
  /** The tree of branches as plain JSON data; `restore` gives it back. */
  save(): Promise<SavedRun>;
  /** Runs a branch (the shown one unless named) ahead for about `wallMs` (≤ 200) and returns what is new of it. */
  advance(wallMs: number, branch?: number): Promise<Progress>;
  /** The exact state of everything right after event `event` (−1: before the first); with `hash`, its digest too. */
  frame(at: { readonly event: number; readonly hash?: boolean; readonly branch?: number }): Promise<Frame>;
  /** All that is known of one event. Undefined for an event that is not computed. */
  event(index: number, branch?: number): Promise<EventDetail | undefined>;
  /**
   * Changes the shown branch's scenario: makes another branch and shows it, and amends the branch when the same
   * thing made it. Nothing is lost: the run before the change stays a branch of its own.
   */
  edit(change: Change): Promise<Result<RunInfo, readonly InputError[]>>;
  /** Shows the run before the last edit, or after the one that was undone. */
  undo(): Promise<RunInfo>;
  redo(): Promise<RunInfo>;
  /** Makes another branch the shown one. `fresh`: the caller has nothing of it any more, all is sent again. */
  show(branch: number, fresh?: boolean): Promise<RunInfo>;
  /** The answer that `show` would give, for a branch that is compared with the shown one. */
  info(branch: number, fresh?: boolean): Promise<RunInfo>;
  rename(branch: number, name: string): Promise<RunInfo>;
  /** Forgets a branch and those that sprang from it; `main` stays. */
  remove(branch: number): Promise<RunInfo>;
  /** The nodes' numbers over time (`RunInfo.measures`), from the sample with index `from` on, as far as they are computed. */
  samples(from: number, branch?: number): Promise<SampleRows>;
  /** Verdicts, claims and metrics over what is computed so far; final once the run is done. */
  judge(branch?: number): Promise<Judgement>;
  /** The causes of a check's violation, in order of time; empty where no event shows it. */
  story(of: Pick<CheckView, "event" | "witness">, branch?: number): Promise<readonly StoryLine[]>;
  /** The requests that a client sent for an operation, in order. */
  attempts(of: AttemptsOf, branch?: number): Promise<readonly AttemptInfo[]>;
  /** The way of one update through all systems, or the newest requests for a key. */
  follow(of: FollowOf, branch?: number): Promise<Followed>;
  /** The first event at which two branches differ, within what both have computed; undefined when there is none. */
  divergence(a: number, b: number): Promise<Divergence | undefined>;
  /** Errors of a document, without opening it; also while nothing is open. */
  check(text: string): Promise<readonly InputError[]>;
  exportRun(format: ExportFormat, branch?: number): Promise<ExportedFile>;
}

/** One edit. `fault` is the index of an entry in the document's `faults:` as it stands in the shown branch. */
export type Change =
  | { readonly do: "inject"; readonly atUs: number; readonly yaml: string }
  /** The entry without its `at`. */
  | { readonly do: "fault-text"; readonly fault: number; readonly yaml: string }
  | { readonly do: "fault-time"; readonly fault: number; readonly atUs: number }
  | { readonly do: "fault-mute"; readonly fault: number; readonly muted: boolean }
  | { readonly do: "fault-delete"; readonly fault: number }
  /** A parameter's name or a document path, and its new value as text. */
  | { readonly do: "set"; readonly path: string; readonly value: string }
  | { readonly do: "seed"; readonly seed: string }
  /** With `usesFileSeed`, the run takes the seed of the text if that seed changed or the text is a different scenario. */
  | { readonly do: "text"; readonly text: string; readonly usesFileSeed?: boolean | undefined };

/** One line of the tree: a scenario and a seed, and how they came from another branch's. */
export interface BranchInfo {
  /** 0 is `main`. */
  readonly id: number;
  readonly name: string;
  readonly parent?: number;
  /** Until then it is its parent's run, µs; Infinity when it is to the end. */
  readonly divergeUs: number;
  readonly seed: string;
  /** The edit in words: `crash n3 at 2.1 s`, `loss: 0.1`. */
  readonly what: string;
  readonly computedUs: number;
  readonly done: boolean;
  readonly fingerprint?: string;
}

/** The first difference of two branches, with the event of each there, in words; "the run is over" for one that has ended. */
export interface Divergence {
  readonly event: number;
  readonly timeUs: number;
  readonly a: string;
  readonly b: string;
}

/** A tree of branches as data: what run files, links and the browser's storage hold. */
export interface SavedRun {
  readonly lightcone: "run";
  readonly version: 1;
  /** The engine that made it: another one may compute other runs from it. */
  readonly engine: string;
  readonly file: string;
  /** The document as opened, before `set`. */
  readonly text: string;
  /** Of `main`. */
  readonly seed: string;
  readonly set: readonly (readonly [path: string, value: string])[];
  /** Without `main`, parents first; `parent` counts as `shown` does. */
  readonly branches: readonly SavedBranch[];
  /** 0 is `main`, i is `branches[i - 1]`. */
  readonly shown: number;
  /** Of the shown branch, where it was computed to its end. */
  readonly fingerprint?: string;
}

export interface SavedBranch {
  readonly name: string;
  readonly parent: number;
  readonly changes: readonly Change[];
}

export interface ScenarioSource {
  /** For messages: `scenarios/consensus/first-election.yaml`. */
  readonly file: string;
  readonly text: string;
  /** The plain data of the text, where the page's build has read it: the run then opens without the parser. */
  readonly data?: unknown;
  readonly seed?: string;
  /** Parameter name or document path, and its new value as text. */
  readonly set?: readonly (readonly [path: string, value: string])[];
}

/** The facts of one run that do not change. */
export interface RunInfo {
  readonly title: string;
  readonly file: string;
  readonly concept: string;
  readonly seed: string;
  readonly engine: string;
  readonly untilUs: number;
  readonly nodes: readonly NodeInfo[];
  /** Calls between systems and groups of clients, by name; none where a run has one system. */
  readonly calls: readonly { readonly from: string; readonly to: string }[];
  /** The run only counts (`run.record: metrics`): its records are moments, ten a second, and it has no history. */
  readonly isCounted: boolean;
  /** The nodes' numbers over time; none where no system is a service. */
  readonly measures: readonly MeasureInfo[];
  /** Positions of nodes on the stage that the document asks for, by name: shares of its width and height. */
  readonly positions: Readonly<Record<string, readonly [x: number, y: number]>>;
  /** Names of messages and timers: `TraceColumns.tag` indexes it for deliveries, drops and timers. */
  readonly tags: readonly TagInfo[];
  /** The fault plan: entries of the document in order, those of a nemesis behind. */
  readonly faults: readonly FaultInfo[];
  readonly params: readonly ParamInfo[];
  /** True if edits removed the reference to the lesson that the run was opened with, or replaced the whole scenario. */
  readonly isLessonDetached?: boolean;
  /** `predict` was written for this branch rather than inherited from the scenario that was opened. */
  readonly hasOwnQuestion?: boolean;
  /** The run that `predict` was written for, if its settings or seed differ from this run's. The answer may then not hold. */
  readonly questionWrittenFor?:
    | { readonly branch: number; readonly text: string; readonly seed: string }
    | undefined;
  /** What the lesson says of runs with other settings, by parameter or path. */
  readonly claimsElsewhere: readonly {
    readonly description: string;
    readonly set: readonly (readonly [path: string, value: string])[];
  }[];
  /** The document's question; times as text, `1200us`. */
  readonly predict?: {
    readonly question: string;
    readonly choices: readonly string[];
    /** Number of the right choice, from 1. */
    readonly answer: number;
    readonly at?: string;
    readonly revealAt?: string;
    readonly explanation?: string;
  };
  /** The checkers' model that the clients' history is held against; absent unless they call one system that stores data. */
  readonly historyModel?: string;
  /** The system that those clients call, if it is not the store itself. */
  readonly historyFront?: string;
  readonly assumptions: readonly string[];
  /** Kinds of notes that are moments, besides those that every program may make. */
  readonly moments: readonly string[];
  /** The branch that this run is, among all of them; those that an amendment replaced are left out. */
  readonly branch: number;
  readonly branches: readonly BranchInfo[];
  /** A remark on how this run was opened: that another engine version made the link, say. */
  readonly notice?: string;
  /**
   * The first so many records, notes and entries of this run are those of branch `keepFrom` (of this run itself when
   * it was shown before): they are not sent again. 0 after `open`.
   */
  readonly keepFrom: number;
  readonly keepRecords: number;
  readonly keepNotes: number;
  readonly keepHistory: number;
  readonly canUndo: boolean;
  readonly canRedo: boolean;
  /** The scenario as it runs now, edits included. */
  readonly text: string;
  /** More was changed than values: `file` and `set` do not give this run, `text` does. */
  readonly isEdited: boolean;
  /** Parameters and paths with other values than the document's, those of the source first. */
  readonly set: readonly (readonly [path: string, value: string])[];
  /** The name under which `text` is to be saved, so that `command` finds it: `a-leader-is-cut-off.crash-n3-at-2-s.yaml`. */
  readonly fileName: string;
  /** Reproduces this run: `npx lightcone run … --seed …`. */
  readonly command: string;
}

export interface NodeInfo {
  readonly name: string;
  readonly kind: "replica" | "client";
  readonly program: string;
  /** Its system or group of clients, where a run has several. */
  readonly group?: string;
  /** Of a client: the system that it calls, where a run has several. */
  readonly calls?: string;
  /** Of a client: the kind of its workload. */
  readonly workload?: string;
  /** Of a client: it begins operations at a rate, which the fault `load` changes. */
  readonly hasRate?: true;
  /** Of a client: the share of its operations that must be answered, where it names one. */
  readonly slo?: number;
  /** Of a client: its configured load. */
  readonly load?: ClientLoadPlan;
  /** Of a client: it has no timeout or deadline, from the start or after a `change`. */
  readonly hasNoTimeout?: true;
  /** It matters to its system that one side of a partition is a majority. */
  readonly needsMajority?: true;
  /** Its CPU, a caller's limit, or a limit other than its slots may bound its throughput. */
  readonly hasOtherBottleneck?: true;
  /** The protocol's name for a leadership period, such as "epoch". Defaults to "term". */
  readonly termWord?: string;
}

/**
 * A number of one node over time: a `SampleColumn`, or the result of a `TrackedLevel` since the previous sample. `peak queued`, for
 * example, is the exact maximum of `queued`.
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
  /** Not in the scenario as it was opened. */
  readonly byHand: boolean;
  /** It does not strike; its mark stays. */
  readonly disabled: boolean;
  /** Index in the document's `faults:`; absent for what a nemesis draws and for nodes that start down. */
  readonly entry?: number;
  /** The entry without its time, in one line of YAML. */
  readonly yaml?: string;
}

export interface ParamInfo {
  readonly name: string;
  readonly path: string;
  readonly value: string;
  /** The accepted values: a numeric or duration range, or a list. */
  readonly range?: readonly [low: string, high: string];
  readonly choices?: readonly string[];
  /** Its label in the document; its name unless given. */
  readonly label?: string;
}

/** News since the last answer. Typed arrays are transferred. */
export interface Progress {
  readonly columns: TraceColumns;
  readonly notes: readonly Note[];
  readonly history: readonly RecordedEntry[];
  readonly violations: readonly ViolationInfo[];
  /** All faults so far; it replaces the earlier list. Always given once a run with faults has stopped, and usually before. */
  readonly faults?: readonly FaultSpan[];
  /** Once a traced run has stopped: the messages that have no record because they were neither handled nor dropped. */
  readonly pending?: readonly Pick<PendingMessage, "from" | "to" | "tag" | "cause" | "dueUs" | "arrivalUs">[];
  readonly computedUs: number;
  readonly events: number;
  readonly done: boolean;
  /** Named when the run stopped for want of budget. */
  readonly budget?: string;
  /** 16 hexadecimal digits once the run is done. */
  readonly fingerprint?: string;
}

/** The time for which a fault is in force. It has no end while it still is, and ends at its start if it has no duration. */
export interface FaultSpan {
  readonly id: number;
  readonly event: number;
  readonly startUs: number;
  readonly endUs?: number;
  readonly endEvent?: number;
  /** `partition n1 n2 | n3 n4 n5` */
  readonly text: string;
  /** Its first word: `partition`, `crash`, `heal`, … */
  readonly kind: string;
  /** The nodes that it affects. */
  readonly nodes: readonly number[];
  /** The sides of a partition. */
  readonly groups?: readonly (readonly number[])[];
}

/** Samples in order of time. A node that is down has zeros. */
export interface SampleRows {
  readonly timesUs: Float64Array;
  /** Row by row, one value for each entry of `RunInfo.measures`. */
  readonly values: Float64Array;
}

/** An operation of a client: the event that began it, and when it was over (or the end of what is known). */
export interface AttemptsOf {
  readonly event: number;
  readonly process: number;
  readonly node: number;
  readonly untilUs: number;
}

export interface AttemptInfo {
  /** From 1. */
  readonly number: number;
  /** Its arrival or loss; the event that sent it if it is still pending. */
  readonly event: number;
  readonly sentUs: number;
  /** The node that it was for: of several behind a balancer, the chosen one. */
  readonly to: string;
  readonly isLost: boolean;
  /** Left out where no answer came. */
  readonly answeredUs?: number;
  /** `ok`, or why not, in a word. */
  readonly answer?: string;
}

export interface FollowOf {
  readonly key: string;
  /** The update to follow. Default: all requests for the key. */
  readonly operationId?: number;
  /** An update is looked for from this event on, requests for a key up to it. */
  readonly event: number;
  /** Of an update: the answer so far, which is gone on with. */
  readonly before?: Followed;
}

export interface Followed {
  /** In the order in which they were sent: a node that stands still hears of them later. */
  readonly hops: readonly HopInfo[];
  /** Later events were not looked at yet; Infinity where none has to be. */
  readonly untilEvent: number;
}

/** A request from one node to another. */
export interface HopInfo {
  /** The record that sent it. */
  readonly event: number;
  readonly sentUs: number;
  readonly from: number;
  readonly to: number;
  /** The request's session and number there. */
  readonly session: number;
  readonly id: number;
  /** `write 7`, `read` */
  readonly asks: string;
  readonly isLost: boolean;
  /** Left out where no answer came. */
  readonly answeredUs?: number;
  /** The value that was read, `= 7`; `ok`, or why not, in a word. */
  readonly answer?: string;
}

export interface ViolationInfo {
  readonly invariant: string;
  readonly event: number;
  readonly timeUs: number;
  readonly node: number;
  readonly message: string;
}

/** Everything at one moment. Node ids index `RunInfo.nodes`. */
export interface Frame {
  readonly event: number;
  readonly timeUs: number;
  readonly nodes: readonly NodeFrame[];
  readonly messages: readonly InFlight[];
  /** Sides of each partition in force. */
  readonly partitions: readonly (readonly (readonly number[])[])[];
  /** Directed links over which nothing passes, and links that are slow, lossy, … */
  readonly links: readonly LinkFrame[];
  /** 16 hexadecimal digits over every node's state, when it was asked for. */
  readonly stateHash?: string;
}

export interface NodeFrame {
  readonly status: "up" | "down" | "paused";
  readonly role?: string;
  readonly term?: number;
  readonly rows: readonly (readonly [label: string, value: string])[];
  /** Two or three words that stand beside a node without a role. */
  readonly brief?: string;
  /** Messages that have arrived and wait because the node is busy or paused, by sender. Absent if there are none. */
  readonly queuedFrom?: Readonly<Record<number, number>>;
  /** Of a stream. */
  readonly partitions?: readonly PartitionView[];
  /** The newest entries of its log. */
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
  /** The record that sent it. */
  readonly cause: number;
  /** Already condemned: it will be dropped where it would have arrived. */
  readonly willDrop: boolean;
  /** Its link is cut now: it is dropped if that is still so when it would arrive. */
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
  /** In words: `n4 hears RequestVoteReply from n5: granted, term 4`. */
  readonly text: string;
  readonly notes: readonly string[];
  /** Back along the causes to a client's request, a timer of the start, or a fault; this event first. */
  readonly why: readonly {
    readonly index: number;
    readonly timeUs: number;
    readonly node: number;
    readonly text: string;
    /** The number of successive events that this line stands for: a timer that fires repeatedly has one line. */
    readonly times: number;
  }[];
}

/** One cause of a violation; `state` has the contents of the replicas when the answer was given. */
export interface StoryLine {
  readonly kind: "fault" | "leader" | "call" | "state";
  readonly timeUs: number;
  readonly event: number;
  readonly text: string;
}

export interface Judgement {
  /** The main result in words. */
  readonly summary: Summary;
  readonly done: boolean;
  readonly operations: {
    readonly invoke: number;
    readonly ok: number;
    readonly fail: number;
    /** Includes the operations in flight. */
    readonly info: number;
    readonly inFlight: number;
  };
  readonly checks: readonly CheckView[];
  readonly claims: readonly {
    /** The scenario has been changed, so the verdict is about `expect` and not about `say`. */
    readonly isForOtherSettings?: true;
    readonly description: string;
    readonly expect: string;
    readonly verdict: Verdict;
    readonly found: string;
    /** Why a false claim is false: the failed comparisons and their values. */
    readonly failed?: string;
  }[];
  /** `unit` is empty where things are counted. */
  readonly metrics: readonly (readonly [name: string, value: number | null, unit: "ms" | "per s" | ""])[];
  /** For each metric without a value, the reason, if there is one. */
  readonly whyUnknown?: Readonly<Record<string, string>>;
  /** For each metric whose value needs a qualification, such as "an upper bound", that text. */
  readonly metricNotes?: Readonly<Record<string, string>>;
  /** For each latency and availability among `metrics`, the requests that it is computed from. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  /** Whether the system recovers after its last fault; left out for a run without faults or without load. */
  readonly recovery?: Recovery;
  /** Warnings about the scenario, and faults that had no effect in this run; omitted if there are none. */
  readonly warnings?: readonly string[];
  /** Given with a recovery verdict: the start of the first fault or load change after the warm-up, µs. */
  readonly baselineEndUs?: number;
  /** The IDs of the faults that had no effect in this run; omitted if there are none. */
  readonly missedFaultIds?: readonly number[];
  /** Settings that never acted in this run, each with what was measured; omitted if there are none. */
  readonly untriggered?: readonly { readonly setting: string; readonly evidence: string }[];
  /** Acknowledged updates that the store threw away, where there are some and no metric says it. */
  readonly discarded?: number;
}

export type Verdict = "valid" | "invalid" | "unknown";

export interface CheckView {
  readonly name: string;
  /** Shown instead of a name that would overstate the verdict. */
  readonly label?: string | undefined;
  /** The property in one sentence, with its source. */
  readonly says: string;
  /** `inapplicable`: the program does not promise it with these options. */
  readonly verdict: Verdict | "inapplicable";
  /** Given where the document expects a violation: then `invalid` is as it should be. */
  readonly expected?: "invalid";
  /** One sentence: why, or which budget ran out. */
  readonly why: string;
  /** The event that shows it. */
  readonly event?: number;
  /** Indexes of history entries that make up the witness. */
  readonly witness?: readonly number[];
}
