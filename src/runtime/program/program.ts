import type { AppendList } from "../../base/index.ts";
import type { Value } from "../../history/index.ts";
import type { Distribution } from "../../kernel/index.ts";
import type { Operation, WrittenValue } from "../faults/fault.ts";
import type { ProgramFacts } from "./capabilities.ts";
import type { NodeNames, ProgramView, Role } from "./program-view.ts";
import type { ClientEntry } from "../recording/recorder.ts";

/**
 * Identifies a node among all nodes of the scenario: 0 ≤ id < number of nodes. It changes when systems are added or reordered, so it is
 * not a position in the node's group; that is `Context.index`.
 */
export type NodeId = number;

/** One thing sent. Plain data, never changed after it was sent. `kind` is one of the program's declared messages. */
export interface Message {
  readonly kind: string;
}

/** The look of a kind of message: its family gives hue, dash and glyph; a reply is the hollow glyph. */
export interface MessageLook {
  readonly family: "append" | "vote" | "client" | "other";
  readonly reply?: boolean;
}

/**
 * The program of a node: a state machine over plain data. What the engine needs of it stands here, what people see in
 * `ProgramView`, and what a document is checked against in `ProgramFacts`.
 *
 * Law: a handler touches nothing but `state` and `ctx`. The state holds only plain data (see `clone`), so that
 * checkpoint, fork, diff, hash and display work for every program without code of its own. Handlers change
 * the state in place. A message is immutable once sent: its sender gives away what it puts in.
 */
export interface Program<S = unknown, M extends Message = Message, O = unknown>
  extends ProgramView<S, M>, ProgramFacts<O> {
  readonly name: string;
  /** Every kind of message it sends, and how each is drawn. Without `Response` it answers no clients. */
  readonly messages: Readonly<Record<string, MessageLook>>;
  /** Every timer it sets. */
  readonly timers: readonly string[];
  /**
   * The timers that stand for service time; each is among the first 31 of `timers`. They run on `Context.workTime`, so
   * `slow-node` stretches them and `pause` suspends them. Default: none.
   */
  readonly workTimers?: readonly string[];
  /** Prefix of the node's own random stream: `timer` unless given, so `timer:n3`. */
  readonly stream?: string;

  /** The content of the node's disk before the start; empty unless given. */
  formatDisk?(options: O, ctx: Context): Durable;
  /** The state at the start of the run. */
  init(options: O, ctx: Context): S;
  onMessage(state: S, from: NodeId, message: M, ctx: Context): void;
  /** A timer fired. `key` is what `setTimer` was given, 0 unless the program runs many of one name. */
  onTimer(state: S, name: string, ctx: Context, key: number): void;
  /** Everything written before `disk.sync(token)` is durable now. */
  onDisk?(state: S, token: number, ctx: Context): void;
  /**
   * This node's connection to another is no more; only where the network has connections. What was under way on it is lost.
   * The next message to that node dials a new one.
   */
  onDisconnect?(state: S, peer: NodeId, reason: DisconnectReason, ctx: Context): void;
  /**
   * The state after a restart: whatever is not in `durable` is gone. `accounting` is what `saveAccounting` returned at the crash.
   */
  onRestart(durable: Durable, ctx: Context, options: O, accounting?: unknown): S;
  /**
   * Returns plain data that keeps the measures exact after a crash, such as which messages were already delivered. `measureDown`
   * and the next process receive it. `durable` is what the crash left on disk; `ctx` is for reading only.
   * A real process would have lost it, so it may influence behavior only where one of the `assumptions` makes a write durable immediately.
   */
  saveAccounting?(state: S, durable: Durable, ctx: Context): unknown;
  /** Executes an admin command (a fault plan's `ask`), one of `requests`. If it has no effect, returns the reason. */
  onAsk?(state: S, request: string, about: NodeId | undefined, ctx: Context): string | undefined;
  /** A fault plan has this client issue an operation; its workload knows such operations. */
  onOperation?(state: S, operation: Operation, ctx: Context): void;
  /** A fault plan gives this node new settings, of those that `changes` names; they are checked like its options. */
  onChange?(state: S, to: Readonly<Record<string, unknown>>, ctx: Context): void;
  /**
   * A fault plan gives all draws another seed. Delays that were drawn before and have no memory (exponential ones) are drawn
   * again: otherwise they would go on deciding what happens for a while.
   */
  onReseed?(state: S, ctx: Context): void;
  /** A fault plan changes the rate at which this client begins operations, within `overUs`; undefined: to its own again. */
  onLoad?(state: S, load: Load | undefined, ctx: Context): void;
  /** The node resumes from a pause, during which the named timers expired. They fire next unless they are canceled. */
  onResume?(state: S, expiredTimers: readonly string[], ctx: Context): void;
  /** True if this client's workload starts no further operations, whatever its rate. */
  hasFinished?(state: S, nowUs: number): boolean;
  /**
   * This node's own value of each key: its answer if no other node were asked. For the check that replicas agree in the
   * end, and for counting lost updates. A key that was never written is left out. Undefined for
   * a node that is to keep no copy at all.
   */
  contents?(state: S): ReadonlyMap<string, Value> | undefined;
  /**
   * The clients' commands that this node's state comes from, or will come from: its log. For counting acknowledged updates
   * that a later leader discarded; undefined for a node without one.
   */
  commands?(state: S): readonly (ClientRequest | null)[] | undefined;
  /** True if it executes all of its `commands`. Default: a session table skips those that are not newer than their session's latest. */
  readonly ignoresSessions?: true;
  /** The number of `commands` that this process knows to be committed: their result may be sent to clients. Default: all. */
  committedCommands?(state: S): number;
  /**
   * Returns the requests that this node holds and has yet to forward to another system: queued messages, unflushed writes, requests
   * in service. Delivery checks treat them as pending, not lost. Default: none.
   */
  owes?(state: S, nowUs: number): readonly PendingUpdate[];
  /** False for a key of which this node is to keep no copy, for others do; each keeps all unless given. */
  keeps?(state: S, key: string): boolean;
  /**
   * Makes the state another one from which everything goes on alike, where it differs by numbers that only count: a sync's, a round's. For
   * the exploration of all orders, which would otherwise never see a state twice.
   */
  canonical?(state: S): void;
  /**
   * The same state with other ids for the nodes that it names; lists of nodes stay in order. Only for a program whose messages and
   * invariants' ghosts name no node: of its replicas those that start alike are then interchangeable, and exploration needs fewer states.
   */
  renamed?(state: S, to: (id: NodeId) => NodeId): S;
  /** Role (`leader`, `follower`, …) and term, cheaply: fault plans that say `leader` and lane colours use it. */
  roleOf?(state: S): Role;
  /** For a program that ignores requests while it starts: the monotonic time since which it has ignored none, or Infinity until it is ready. */
  readySince?(state: S, ctx: Context): number;
  /** Bytes on the wire, for links with a bandwidth; 100 when left out. */
  sizeBytes?(message: M): number;
  /** Predicates over all nodes' states that must hold after every event. */
  readonly invariants?: readonly Invariant[];
  /**
   * Checks all `invariants`, each once and in order. Optional, for speed: a function that is only known at run time costs more to call than
   * most invariants take. Undefined while all hold, otherwise what each `check` returned.
   */
  checkAll?(
    watches: readonly { readonly ghost: unknown }[],
    state: S,
    node: NodeId,
    names: NodeNames,
  ): readonly (string | undefined)[] | undefined;
}

/** A new request rate, in operations per microsecond, which is reached linearly within `overUs`. */
export interface Load {
  /** The fault that sets it. A load is passed again when a later one ends. */
  readonly id?: number;
  readonly perUs: number;
  readonly rampUs: number;
  /** When the ramp began, on the monotonic clock. A paused node gets the load later. Default: now. */
  readonly sinceUs?: number;
}

/** An operation that a node has yet to forward. */
export interface PendingUpdate extends Operation {
  /** The `session` and `id` of the request, if the node holds it as it arrived. */
  readonly session?: number;
  readonly id?: number;
  /** The systems that may still receive it. Default: every system that the node calls. */
  readonly to?: readonly string[];
  /** Given if only the process that ran on this node at this time can still apply it. */
  readonly sentTo?: { readonly node: NodeId; readonly atUs: number };
}

/**
 * Why a connection ended. `refused`: the other process was not running when it was dialled. `closed`: it was killed, or gave
 * the connection up. `silent`: it answered nothing for too long.
 */
export const DISCONNECT_REASONS = ["refused", "closed", "silent"] as const;
export type DisconnectReason = (typeof DISCONNECT_REASONS)[number];

/**
 * The only way out of a handler. A node draws only from its own stream.
 */
export interface Context {
  readonly self: NodeId;
  /** This node's position in its group, so that `replicas[index] === self`; −1 for a client. */
  readonly index: number;
  /** The replicas of this node's group, in order; for a client, those of the group that it calls. */
  readonly replicas: readonly NodeId[];
  /** The replicas other than this node. */
  readonly peers: readonly NodeId[];
  /** The replicas of another group, in order; none when there is no group of that name. */
  resolve(group: string): readonly NodeId[];
  /** True for a group whose nodes have roles: a caller has to find the one that answers. */
  hasRoles(group: string): boolean;
  /** True for a group whose program takes `Cancel`. */
  cancels(group: string): boolean;
  /** True for a spare that is not running, which a service registry would not list. Only for building a member list at startup. */
  isStoppedSpare(id: NodeId): boolean;
  /**
   * Returns the ids of this node's calls that a restart of `callee` has not undone: the request is in flight or in progress, or a successful
   * response is in flight or was dropped. A real node cannot know this, so use it only to count losses. It scans all pending events.
   * `isOwn` tells whether a session is one of this node's.
   */
  callsInDoubt(callee: NodeId, isOwn: (session: number) => boolean): ReadonlySet<number>;
  /** For people: notes, and options that name a node. */
  nameOf(id: NodeId): string;
  /** True when somebody looks at this run: notes that only explain are worth their cost. Never decides anything. */
  readonly traced: boolean;
  /** False in a run that only counts: a program may fold what it would keep for people alone. Never decides anything. */
  readonly keepsPast: boolean;

  // The type parameter lets a message be written out in the call: a plain `Message` would refuse its fields.
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  send<M extends Message>(to: NodeId, message: M): void;
  /** Answers a client's request; see `ClientResponse`. */
  respond(to: NodeId, response: ClientResponse): void;
  /** Arms a timer of this node, `delayUs` on its own clock; the same name and key (0 ≤ key < 2^31) again re-arms it. */
  setTimer(name: string, delayUs: number, key?: number): void;
  /** True when the timer was armed. */
  cancelTimer(name: string, key?: number): boolean;
  /** [0, 1) from this node's stream. */
  random(): number;
  /** A delay from this node's stream, whole µs. */
  drawUs(distribution: Distribution): number;
  /** This node's wall clock, µs: offset, drift and steps included. Protocols that depend on clocks must use this one. */
  localTime(): number;
  /**
   * Reads the wall clock to start an interval. The value may only be compared with a later `localTime()`, so this reading alone
   * does not count as an effect of a clock fault.
   */
  intervalStart(): number;
  /**
   * An ideal monotonic clock for durations and measurements, µs. It has no offset, drift or steps, and it continues through
   * pauses and restarts. Do not compare readings of different nodes: real monotonic clocks have no common origin.
   */
  monotonicTime(): number;
  /** The clock of `Program.workTimers`, in fractional µs. It slows down under `slow-node` and stops during a `pause`. */
  workTime(): number;
  readonly disk: Disk;
  /** Marks what just happened for people, metrics and moments: `role`, `commit`, … */
  note(kind: string, text: string, value?: number): void;
  /** Notes `discard`: of two writes of a key this node keeps one, and drops the other because it is older. */
  noteDiscard(key: string, dropped: WrittenValue, kept: WrittenValue): void;
  /** The `operationId` of the next invocation that is recorded; clients only. */
  nextOperationId(): number;
  /** Records one line of the history; clients only. */
  record(entry: ClientEntry): void;
}

/** A node's disk. Writes are ordered; they survive a crash once a sync issued after them has completed. */
export interface Disk {
  /** Replaces the value of a cell. */
  write(cell: string, value: unknown): void;
  /** Adds a value to the end of a file. */
  append(file: string, value: unknown): void;
  /**
   * Replaces the beginning of a file by what it leads to (see `foldList`), if so much of it is durable. The disk is the same for
   * whoever reads it with that in mind.
   */
  fold(file: string, count: number, result: unknown): void;
  /** Cuts a file back to its first `length` values. */
  truncate(file: string, length: number): void;
  /**
   * Makes all writes so far durable; `onDisk(token)` runs when they are. Syncs complete in order. It takes as long as
   * the cluster's disks take, unless the program's options give this kind of sync a `latency` of its own.
   */
  sync(token: number, latency?: Distribution): void;
}

/** The durable content of a disk, as a restart finds it. */
export interface Durable {
  readonly cells: Readonly<Record<string, unknown>>;
  readonly files: Readonly<Record<string, AppendList<unknown>>>;
}

/** Set by the simulator on a request or response: its time from reaching its receiver until it is handled. Only measurements, queue timeouts and deadlines may use it. */
export interface ReceiverTime {
  /** The wait for the CPU or for a pause to end, µs. */
  readonly queuedUs?: number;
  /** The CPU time that the message itself took, µs. */
  readonly cpuUs?: number;
}

/**
 * A client's operation on its way to a replica: the one protocol between workloads and all stores.
 * `session` and `id` name it for ever, so a store that remembers them makes retries exactly-once.
 */
export interface ClientRequest extends Message, ReceiverTime, Pick<Operation, "operationId"> {
  readonly kind: "Request";
  readonly session: number;
  readonly id: number;
  /** Number of times its client has sent it to any node, this one included; 1 when left out. Links may duplicate each. */
  readonly attempt?: number;
  /** Set on a balancer's retry, a queue's redelivery, and a repeated publish or flush. `attempt` stays the caller's, because responses and cancellations name it. */
  readonly isResent?: true;
  readonly f: string;
  /** "" for an operation without one key of its own. */
  readonly key: string;
  readonly value: Value;
  /** For whom it is, where servers tell tenants apart; its client unless given. */
  readonly tenant?: string;
  /** 0, first, to 9, last; 5 unless given. */
  readonly priority?: number;
  /** The last token that this session was given, null before the first; only clients that keep sessions send one. */
  readonly token?: Value;
  /**
   * The time for which its caller waits for the answer, µs from when it was sent; unknown when left out. A time left, as in gRPC's
   * `grpc-timeout`, and not an instant: two nodes' clocks differ. What a server has not begun by then, nobody waits for.
   */
  readonly deadlineUs?: number;
  /**
   * The start of the one process that may carry it out, and that does so once however often it comes; any process, each time, when left out.
   * Only services honor this. The response to a heartbeat reports the start.
   */
  readonly process?: number;
  /** Set by a stream on a copy that it sends in case the first was lost. The receiver executes only one of them. */
  readonly isRetransmission?: true;
  /** Set by the simulator on the two copies of a request that the network duplicates. Only for classifying and counting failures. */
  readonly copy?: 1 | 2;
  /** The part of `queuedUs` for which the receiver's measures counted the request as held by a pause, µs. */
  readonly pausedUs?: number;
}

/** The caller no longer waits for the answer to this attempt: only servers that say so are told (`ProgramFacts.cancels`). */
export interface Cancel extends Message {
  readonly kind: "Cancel";
  readonly session: number;
  readonly id: number;
  /** As in the request; 1 when left out. */
  readonly attempt?: number;
}

/**
 * The answer. `ok`: done, `value` is the result. `fail`: certainly not done, and why; a `cas` whose expectation was
 * wrong fails with no error. `info`: nobody knows, since the server gave up a call of its own. `redirect`: not here; ask
 * `leader` if it is known.
 */
export interface ClientResponse extends ReceiverTime {
  readonly session: number;
  readonly id: number;
  readonly outcome: "ok" | "fail" | "info" | "redirect";
  readonly value?: Value;
  /**
   * One word. Callers act upon these: `throttled`, this caller asks too often (HTTP 429); `refused`, the server has no room for any
   * (503); `too-late`, its `deadlineUs` has passed (504); `unsupported`, never repeated. Every other word is an error of the server (500).
   */
  readonly error?: string;
  /** With `throttled` or `refused`: not to be asked again before this has passed, µs (HTTP's Retry-After). */
  readonly retryAfterUs?: number;
  /**
   * The request's `attempt`, from servers that give it back: a caller that has given up an attempt then knows its late answer from
   * the next one's. Stores leave it out, since one answer of theirs settles all attempts.
   */
  readonly attempt?: number;
  /** From servers that tell where their time went, from the request's arrival to this answer: µs by `TIME_PART` of `calls`. */
  readonly spent?: readonly number[] | undefined;
  /** The request reached no system with state: the response has no value, and no data was changed. */
  readonly isStateless?: true;
  /** From a store that does not deduplicate attempts, so that another attempt may have had a different outcome. */
  readonly executesRetries?: true;
  /** The `copy` of a duplicated request that failed. The other copy may still succeed. */
  readonly copy?: 1 | 2;
  readonly leader?: NodeId;
  /**
   * The state that the session has seen, in the store's own form. It comes back with the session's next request, so that any
   * replica can tell whether it is as recent. Never older than the request's token. A redirect may carry one, too.
   */
  readonly token?: Value;
}

export interface ClientReply extends Message, ClientResponse {
  readonly kind: "Response";
}

/** Drawn alike whatever the store. */
export const CLIENT_MESSAGES: Readonly<Record<string, MessageLook>> = {
  Request: { family: "client" },
  Response: { family: "client", reply: true },
};

/**
 * A property that must hold after every event. `check` runs after each event at a replica and looks at that
 * replica; what it must remember of the past it keeps in its `ghost`, plain data that no program sees.
 */
export interface Invariant<S = unknown, G = unknown, O = unknown> {
  /** `election-safety`; a scenario names it `raft/election-safety`. */
  readonly name: string;
  /** The property, in one sentence. */
  readonly says: string;
  /** Paper and section. */
  readonly source: string;
  /** True if it tests the simulator's own bookkeeping rather than the simulated system. Reports omit it unless it fails. */
  readonly isSelfCheck?: true;
  /** For ids 0 ≤ id < nodes; `replicas` of them run this program. */
  ghost(nodes: number, replicas: number): G;
  /** Undefined while the property holds, otherwise the violation in one sentence. */
  check(ghost: G, state: S, node: NodeId, names: NodeNames): string | undefined;
  /** The node restarts: its state is a new one. Called before the next check. */
  onRestart?(ghost: G, node: NodeId): void;
  /** Why the program does not promise it with these options; undefined where it does. It holds with all options unless given. */
  doesNotApply?(options: O, replicas: number): string | undefined;
}
