import type { CallOutcome } from "../recording/calls.ts";
import type { Control, Members } from "../node/control.ts";
import type { SpanStart } from "../recording/spans.ts";
import type { ErrorCode } from "./errors.ts";
import type { AppendList } from "../../base/index.ts";
import type { Value } from "../../history/index.ts";
import type { Distribution } from "../../kernel/index.ts";
import type { Operation, Scan, WrittenValue } from "../faults/fault.ts";
import type {
  AdminCapability,
  ClientCapability,
  ConfigCapability,
  ControllerCapability,
  DiskCapability,
  ErasureCapability,
  ForwardingCapability,
  ModelCheckingCapability,
  NetworkCapability,
  ReplicationCapability,
  SafetyCapability,
  ServerCapability,
  ShardingCapability,
  StoreCapability,
  TimingCapability,
} from "./capabilities.ts";
import type { DisplayCapability, MetricsCapability, NodeNames, RecoveryCapability } from "./program-view.ts";
import type { ClientEntry } from "../recording/recorder.ts";

/**
 * Identifies a node among all nodes of the scenario: 0 ≤ id < number of nodes. IDs change when systems are added or
 * reordered. For a node's position within its own group, use `Context.index`.
 */
export type NodeId = number;

/** A message, as plain data that is immutable once sent. `kind` is one of the messages that the program declares. */
export interface Message {
  readonly kind: string;
}

/**
 * The display style of a message kind. The family determines the hue, dash pattern and glyph. A reply has a hollow
 * glyph.
 */
export interface MessageStyle {
  readonly family: "append" | "vote" | "client" | "other";
  readonly reply?: boolean;
}

/**
 * The program that a node runs: a state machine over plain data. Seven members define its behavior, and `display`
 * describes it. All other members are optional capabilities.
 *
 * A handler must access only `state` and `ctx`, and it modifies the state in place. The state must contain only plain
 * data (see `clone`), so that checkpointing, forking, diffing, hashing and display need no program-specific code. A
 * message is immutable once sent, so the sender must not modify anything that it references.
 */
export interface Program<S = unknown, M extends Message = Message, O = unknown> {
  readonly name: string;
  /**
   * Every kind of message that the program sends, with its display style. A program counts as serving clients only if
   * it lists the message kind `Response` here.
   */
  readonly messages: Readonly<Record<string, MessageStyle>>;
  /** The name of every timer that the program sets. */
  readonly timers: readonly string[];
  /** Returns the initial state. */
  init(options: O, ctx: Context): S;
  onMessage(state: S, from: NodeId, message: M, ctx: Context): void;
  /**
   * Handles an expired timer. `key` is the value passed to `setTimer`, which is 0 unless the program uses several
   * timers with one name.
   */
  onTimer(state: S, name: string, ctx: Context, key: number): void;
  /**
   * Returns the state after a restart. Anything that is not in `durable` is lost. `accounting` is the value that
   * `saveAccounting` returned at the crash.
   */
  onRestart(durable: Durable, ctx: Context, options: O, accounting?: unknown): S;

  readonly display: DisplayCapability<S, M>;
  readonly disk?: DiskCapability<S, O>;
  readonly network?: NetworkCapability<S, M>;
  readonly timing?: TimingCapability<S, O>;
  readonly admin?: AdminCapability<S, O>;
  readonly config?: ConfigCapability<S, O>;
  readonly controller?: ControllerCapability<S>;
  readonly sharding?: ShardingCapability<S>;
  readonly client?: ClientCapability<S>;
  readonly store?: StoreCapability<S, O>;
  readonly replication?: ReplicationCapability<S, O>;
  readonly server?: ServerCapability<S, O>;
  readonly forwarding?: ForwardingCapability<S, O>;
  readonly erasure?: ErasureCapability<S>;
  readonly safety?: SafetyCapability<S>;
  readonly modelChecking?: ModelCheckingCapability<S>;
  readonly metrics?: MetricsCapability<S>;
  readonly recovery?: RecoveryCapability<S, O>;
}

/** A new request rate, in operations per client per microsecond, which is reached linearly over `rampUs`. */
export interface Load {
  /**
   * The ID of the `load` fault that sets this rate. `onLoad` can be called more than once for the same fault: when a
   * later `load` fault ends, the earlier fault's rate applies again.
   */
  readonly id?: number;
  readonly perUs: number;
  readonly rampUs: number;
  /**
   * The time at which the ramp began, on the monotonic clock. This can be in the past, because a paused node receives
   * the new rate only when it resumes. Default: now.
   */
  readonly sinceUs?: number;
}

/** An operation that a node has yet to forward. */
export interface PendingUpdate extends Operation {
  /**
   * The `session` and `id` of the `ClientRequest` in which the node received this operation. Set only if the node still
   * has that request, as a service does while processing it.
   */
  readonly session?: number;
  readonly id?: number;
  /**
   * The names of the downstream systems to which the node may forward this operation. Default: every system that the
   * node calls.
   */
  readonly to?: readonly string[];
  /**
   * Set if the node has handed its only copy of the operation to one receiver, as in an at-most-once delivery. `node`
   * is the receiver, and `atUs` is the send time. If the receiver has restarted since, delivery checks no longer expect
   * the operation to reach a store.
   */
  readonly sentTo?: { readonly node: NodeId; readonly atUs: number };
  /** Set if the node forwards the operation only after an admin command, such as a redrive. */
  readonly isDeadLetter?: true;
}

/**
 * The reasons for which a connection closes:
 *
 * - `refused`: the peer process was not running when it was dialed.
 * - `closed`: the peer process was killed or closed the connection.
 * - `silent`: the peer acknowledged nothing within the timeout, or could not be reached by a keepalive ping or at the
 *   connection's maximum age.
 * - `idle`: this process closed the connection after its idle timeout.
 */
export const DISCONNECT_REASONS = ["refused", "closed", "silent", "idle"] as const;
export type DisconnectReason = (typeof DISCONNECT_REASONS)[number];

/**
 * A mechanism that can sustain or hide an overload, and that a control run turns off for the calls to some systems:
 *
 * - `repeats`: retries of calls and of conflicting updates, hedged requests and a queue's redeliveries. Redirects are
 *   still followed, and leases, locks, compensations and calls to a control plane are still retried.
 * - `ejections`: taking a backend out of rotation after failed requests or health checks.
 * - `breakers`: circuit breakers and adaptive throttling.
 */
export type Mechanism = "repeats" | "ejections" | "breakers";

/** What a control run turns off. */
export interface Suppression {
  readonly mechanisms: readonly Mechanism[];
  /** The replicas of the called systems. */
  readonly callees: ReadonlySet<NodeId>;
  /** Until this time, in microseconds, the control run equals the original run. */
  readonly fromUs: number;
}

/** A handler's only interface to the rest of the simulation. A node takes random numbers only from its own stream. */
export interface Context {
  readonly self: NodeId;
  /** The number of nodes in the scenario, including clients. */
  readonly nodeCount: number;
  /** This node's position in its group, so that `replicas[index] === self`; −1 for a client. */
  readonly index: number;
  /** The replicas of this node's group, in order; for a client, those of the group that it calls. */
  readonly replicas: readonly NodeId[];
  /** The replicas other than this node. */
  readonly peers: readonly NodeId[];
  /** Returns the replicas of the named group in order, or an empty list if there is no such group. */
  resolve(group: string): readonly NodeId[];
  /**
   * Returns the replicas to send requests to, if the named system is a replica set. `resolve` then returns all of its
   * reserved nodes.
   */
  membersOf(group: string): Members | undefined;
  /**
   * Returns the current size of a system, for costs that grow with it: the messages that wait in a queue or stream, and
   * otherwise the replicas, whether or not they are ready. A node that is down has no messages.
   */
  sizeOf(group: string): number;
  /** Returns a node's system or client group, and its version and zone if it has them: `shop`, `shop.v2`, `zone.a`. A shard also counts as its sharded system. */
  selectorsOf(node: NodeId): readonly string[];
  /** For programs with the `controller` capability, and the replicas that they manage, only. */
  readonly control: Control;
  /**
   * Returns true if the nodes of the named system (`group`) have roles such as leader and follower, so that a caller
   * must find the node that serves requests.
   */
  hasRoles(group: string): boolean;
  /** Returns true if the named system stores data itself, as opposed to passing requests on. */
  isStore(group: string): boolean;
  /** Returns true if a node accepts `Cancel` messages, which tell it to stop working on an abandoned request. */
  cancels(node: NodeId): boolean;
  /**
   * True for a spare (a replica that starts out down) or a node of a replica set that is not running, which a service registry would not list. Use
   * it only to build a member list at startup.
   */
  isStoppedSpare(id: NodeId): boolean;
  /**
   * Returns the IDs of this node's unanswered calls to `callee` that may have taken effect or still may. A call is
   * included in each of these cases, even if `callee` has restarted since the call was sent:
   * - The request is still in the network.
   * - `callee` is processing the request.
   * - A successful response is still in the network or was dropped.
   *
   * A real node could not know this, so a program may use the result only for metrics of lost messages. This method
   * scans all pending events.
   *
   * @param isOwn - Returns whether a session belongs to this node.
   */
  callsInDoubt(callee: NodeId, isOwn: (session: number) => boolean): ReadonlySet<number>;
  /** Returns a node's name, for notes and for options that name a node. */
  nameOf(id: NodeId): string;
  /**
   * Whether the run records a trace. If not, a program can save time by skipping `annotate` calls that only explain
   * events to the user. This flag must never affect the program's behavior.
   */
  readonly traced: boolean;
  /**
   * Whether the run records its history. If not, a program may compact data that it retains only for display. The
   * program must behave the same for both values of this flag.
   */
  readonly recordsHistory: boolean;
  /** Returns whether this is a control run in which `mechanism` must be turned off for the calls to a node. */
  suppresses(mechanism: Mechanism, callee: NodeId): boolean;
  /** Whether the run records spans. The program must behave the same for both values of this flag. */
  readonly recordsSpans: boolean;
  /** Whether the run counts requests by endpoint and edge. This flag must not change the program's behavior. */
  readonly recordsCalls: boolean;

  // The type parameter allows a message literal in the call. With a plain `Message`, its fields would be rejected as
  // excess properties.
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters
  send<M extends Message>(to: NodeId, message: M): void;
  /**
   * Reports that a request to `peer` has timed out. With `connections.closeOnTimeout`, closes the connection and returns
   * true. `onDisconnect` is not called, so the caller must fail its other requests to that peer.
   */
  closeAfterTimeout?(peer: NodeId): boolean;
  /**
   * For a program whose actors would each dial a connection of their own. Closes the connection to `peer` if a fault
   * blocks it but would not block a new one. `onDisconnect` is not called.
   */
  redial?(peer: NodeId): void;
  /**
   * Reports that the caller no longer waits for an attempt. If its response has not arrived, HTTP/1.1 closes its
   * connection, and HTTP/2 and HTTP/3 reset its stream. If it `hasTimedOut`, a successful response that is dropped for
   * that reason counts in the node's measure `late`.
   */
  endAttempt?(
    peer: NodeId,
    call: Pick<ClientRequest, "session" | "id">,
    attempt: number,
    hasTimedOut: boolean,
  ): void;
  /** Reports that the work that `NetworkCapability.onHandshake` started is done. */
  finishHandshake?(token: number): void;
  /** Closes the connection to `peer`, if there is one, so that the next message dials again. `onDisconnect` is not called. */
  closeConnection?(peer: NodeId): void;
  /** Responds to a client's request. See `ClientResponse`. */
  respond(to: NodeId, response: ClientResponse): void;
  /**
   * Sets a timer to fire after `delayUs` on this node's clock. Setting the same name and key (0 ≤ key < 2^31) again
   * resets it.
   */
  setTimer(name: string, delayUs: number, key?: number): void;
  /** Cancels a timer. Returns true if it was armed. */
  cancelTimer(name: string, key?: number): boolean;
  /** Returns a uniform random number in [0, 1) from this node's stream. */
  random(): number;
  /** A 32-bit hash of the run's seed, for pseudorandom choices on which all nodes must agree. */
  readonly seedHash: number;
  /** Samples a delay in whole microseconds from this node's stream. */
  sampleUs(distribution: Distribution): number;
  /**
   * Returns this node's wall clock in microseconds, including offset, drift and steps. Protocols that depend on clocks
   * must use this one.
   */
  localTime(): number;
  /**
   * Returns the same value as `localTime`. Use this method to record a start time that is only compared with a later
   * `localTime()`, such as when a lease began.
   *
   * The simulator reports a clock fault as having had no effect until the node calls `localTime`. Merely storing a
   * start time changes nothing that the node does, so this method does not count as such a call.
   */
  intervalStart(): number;
  /**
   * An ideal monotonic clock for durations and measurements, µs. It has no offset, drift or steps, and it continues through
   * pauses and restarts. Do not compare readings of different nodes: real monotonic clocks have no common origin.
   */
  monotonicTime(): number;
  /**
   * Returns the time that this node has had for doing work, in fractional microseconds. This clock slows down under a
   * `slow-node` fault and stops during a `pause`. The timers that model service time (`Program.timing.workTimers`) run
   * on it.
   */
  workTime(): number;
  readonly disk: Disk;
  /**
   * Reads keys through the node's storage engine, and returns an object whose methods take effect once that is done. A
   * crash discards the call. Without an engine, or if all pages are cached, the result is this context.
   *
   * @param plan - Set if the keys are a range that is scanned. Default: each key is looked up.
   * @param isBackground - Whether no client asked for the read, so that it does not count in the read amplification.
   */
  afterRead(keys: string | readonly string[], plan?: Scan["plan"], isBackground?: boolean): AfterRead;
  /** Annotates the current event for display, metrics and key events. Examples of `kind` are `role` and `commit`. */
  annotate(kind: string, text: string, value?: number): void;
  /**
   * Reports the progress of an admin command that does not end within `onCommand`. Any node may report it. The run lists
   * the command under "Faults without effect" with the latest `failure`, unless one report has had none.
   *
   * @param command - The ID that `onCommand` received. If it is undefined, nothing is reported.
   * @param failure - Why the command has not succeeded so far, or undefined once it has.
   * @param isDisruptive - Whether the attempt has affected the system, for example by pausing writes.
   */
  reportCommand(command: number | undefined, failure: string | undefined, isDisruptive?: boolean): void;
  /** Reports that settings of `node` for which its `config.whyPending` has a reason have taken effect. */
  confirmSettings(node: NodeId, settings: Readonly<Record<string, unknown>>): void;
  /**
   * Reports that this node resolved two writes to `key` by keeping the newer one (`kept`) and dropping the older one
   * (`dropped`). This annotates the current event with the kind `discard`.
   */
  noteDiscard(key: string, dropped: WrittenValue, kept: WrittenValue): void;
  /** Starts a span of a distributed trace and returns its ID. Returns `NO_SPAN` unless `recordsSpans` is set. */
  startSpan(fields: SpanStart): number;
  /** Ends a span. `error` is the reason for a failure. Does nothing if the span has already ended. */
  endSpan(id: number, error?: string): void;
  /** Reports a request that this server drops without a response, because its caller has canceled it. */
  recordCanceled(request: ClientRequest): void;
  /** Counts an attempt that found no ready replica. `first` is the first node of the system that it was meant for. */
  recordNoReplica(first: NodeId): void;
  /** Adds to the numbers of permits, holders and waiters of a resource, such as `pool db`. A crash resets them to 0. */
  recordResource(name: string, size: number, held: number, waiters: number): void;
  /** Counts a call that this node has completed. `callee` is undefined in a scenario with a single system. */
  recordCall(callee: string | undefined, outcome: CallOutcome, durationUs: number, attempts: number): void;
  /** The `operationId` of the next invocation that is recorded; clients only. */
  nextOperationId(): number;
  /** Records one history entry. For clients only. */
  record(entry: ClientEntry): void;
}

/** A message to the node itself reaches `onMessage` without passing through the network. */
export type AfterRead = Pick<Context, "send" | "respond" | "setTimer">;

/** A node's disk. Writes are ordered; they survive a crash once a sync issued after them has completed. */
export interface Disk {
  /** Replaces the value of a cell, which is a single named value on the disk. */
  write(cell: string, value: unknown): void;
  /** Adds a value to the end of a file. */
  append(file: string, value: unknown): void;
  /**
   * Declares that a write of a cell or file stores a record under `key`. The record has the size `valueSize`, and enters
   * the node's storage engine, which may delay the next sync. It changes no content.
   */
  put(key: string): void;
  /** Returns the system's `valueSize`, and the space that the node's storage engine uses if it has one, in bytes. */
  usage(): { readonly recordBytes: number; readonly storedBytes?: number | undefined };
  /**
   * Compacts a file by replacing its first `count` values with a snapshot, `result` (see `foldList`). Does nothing if
   * fewer than `count` values are durable. Code that reads the file after a restart must start from the snapshot.
   */
  compact(file: string, count: number, result: unknown): void;
  /** Truncates a file to its first `length` values. */
  truncate(file: string, length: number): void;
  /**
   * Makes all writes so far durable, and then calls `onDisk(token)`. Syncs complete in order. `latency` overrides the
   * disk's `fsyncLatency`, for programs whose options give this kind of sync its own latency.
   */
  sync(token: number, latency?: Distribution): void;
}

/** The durable content of a disk, as read after a restart. */
export interface Durable {
  readonly cells: Readonly<Record<string, unknown>>;
  readonly files: Readonly<Record<string, AppendList<unknown>>>;
}

/**
 * The time that a request or response spent at its receiver before the program handled it. Set by the simulator. A
 * program may use it for metrics and to check queue timeouts and deadlines, but not for any other decision.
 */
export interface ReceiverTime {
  /**
   * The time that the message waited at its receiver because the CPU was busy or the node was paused, in microseconds.
   */
  readonly queuedUs?: number;
  /**
   * The CPU time that the receiver spent on this message, excluding the time that the message waited, in microseconds.
   */
  readonly cpuUs?: number;
}

/** Uniquely identifies a call. A store that remembers these IDs can deduplicate retries. */
export interface CallId {
  readonly session: number;
  readonly id: number;
}

/** Session tokens, keyed by the name of the issuing store. In a single-system scenario, the key is the empty string. */
export type SessionTokens = Readonly<Record<string, Value>>;

/**
 * One attempt of a call. All workloads, components and stores use this request format. The `Operation` fields hold the
 * endpoint and payload, and the other fields hold the request context.
 */
export interface ClientRequest extends Message, ReceiverTime, CallId, Operation {
  readonly kind: "Request";
  /**
   * The number of times that the client has sent the request to any node, including this time. The network may
   * duplicate each attempt. Default: 1.
   */
  readonly attempt?: number;
  /**
   * Marks a request as a retry, for senders that do not increment the `attempt` field. It is set on:
   * - A retry that a load balancer relays.
   * - A queue's redelivery.
   * - A retried publish from an outbox, or a retried flush from a write-behind cache.
   */
  readonly isResent?: true;
  /** The tenant, for servers that distinguish tenants. Default: the sender. */
  readonly tenant?: string | undefined;
  /** From 0 (highest) to 9 (lowest). Default: 5. */
  readonly priority?: number;
  /**
   * The latest session token that the client received for `session`, or null before the first. The token describes the
   * state that the session has seen (see `ClientResponse.token`). Omitted if the client does not use session tokens.
   */
  readonly token?: Value;
  /** The session's tokens for all stores, which an intermediary passes on. */
  readonly tokens?: SessionTokens;
  /** For a write that a proxy relays, the ID of the original call. The store deduplicates the write by this ID. */
  readonly origin?: CallId;
  /** Set if the caller sends `Cancel` when it abandons the request. */
  readonly isCancelable?: true;
  /** The ID of the attempt's client span, if the run records spans. */
  readonly span?: number;
  /**
   * How long the caller will wait for the response, in microseconds from the send time. Unknown if omitted. Work that a
   * server starts after this deadline is wasted, because the caller has stopped waiting.
   *
   * Like gRPC's `grpc-timeout`, the value is a remaining duration and not a timestamp, because the clocks of two nodes
   * differ.
   */
  readonly deadlineUs?: number;
  /**
   * The incarnation of the receiver that the request is addressed to. An incarnation is identified by its start time,
   * which heartbeat responses report.
   *
   * Setting this field makes the request execute at most once: that incarnation ignores duplicates, and later
   * incarnations ignore the request entirely. If omitted, the receiver executes the request every time it arrives. Only
   * services honor this field.
   */
  readonly process?: number;
  /**
   * Set when a stream (a Kafka-like broker) sends a request to a consumer again, in case the original was lost. The
   * consumer executes either the original or the retransmission, but not both.
   */
  readonly isRetransmission?: true;
  /**
   * Set by the simulator on the two copies of a request that the network duplicates. Programs may use it only to
   * classify and count failures.
   */
  readonly copy?: 1 | 2;
  /**
   * How long the request waited because its receiver was paused, in microseconds. This is part of the total wait at the
   * receiver, `queuedUs`.
   *
   * A program that reports a metric of request waiting time must leave this part out, because the simulator has already
   * added it to that metric.
   */
  readonly pausedUs?: number;
}

/**
 * Notifies a server that the caller has abandoned an attempt. It is sent only to servers that declare
 * `Program.server.cancels`.
 */
export interface Cancel extends Message {
  readonly kind: "Cancel";
  readonly session: number;
  readonly id: number;
  /** The number of the abandoned attempt, as sent in `ClientRequest.attempt`. Default: 1. */
  readonly attempt?: number;
}

/**
 * The response to a `ClientRequest`. Its `outcome` is one of:
 *
 * - `ok`: the operation was executed, and `value` is the result.
 * - `fail`: it was definitely not executed, and `error` says why. A `cas` that finds an unexpected value fails without
 *   an error.
 * - `info`: the outcome is indeterminate, because the server abandoned one of its own calls.
 * - `redirect`: the client should retry at another node, namely `leader` if it is known.
 */
export interface ClientResponse extends ReceiverTime {
  readonly session: number;
  readonly id: number;
  readonly outcome: "ok" | "fail" | "info" | "redirect";
  readonly value?: Value | undefined;
  readonly error?: ErrorCode | undefined;
  /**
   * How long the caller should wait before a retry, in microseconds, like HTTP Retry-After. Set only if `error` is
   * `throttled` or `rejected`.
   */
  readonly retryAfterUs?: number | undefined;
  /**
   * The request's `attempt`, if the server echoes it. A caller can then distinguish a late response to an abandoned
   * attempt from the response to the next one. Stores omit it, so a store's response to any attempt counts as the
   * response to the whole request.
   */
  readonly attempt?: number | undefined;
  /**
   * The latency breakdown from the request's arrival to this response, in microseconds, indexed by `LATENCY_COMPONENT`. Set
   * only by servers that report one.
   */
  readonly spent?: readonly number[] | undefined;
  /**
   * Set if the response does not come from a data store, for example because a service with no downstream calls handled
   * the request by itself. The response then has no value, and no data was changed.
   */
  readonly isStateless?: true | undefined;
  /**
   * Set on the responses of a store that executes retries instead of deduplicating them. The response then describes
   * only one attempt. For example, this attempt may have failed although an earlier attempt succeeded.
   */
  readonly executesRetries?: true;
  /**
   * Set on a failure if the network duplicated the request. Identifies which of the two copies failed. The other copy
   * may still succeed.
   */
  readonly copy?: 1 | 2;
  readonly leader?: NodeId;
  /**
   * A session token: the state that the session has seen, in a store-specific format. The client sends the token with
   * the session's next request, so that any replica can check whether its own state is at least as recent.
   *
   * The token in a response is never older than the token in the request. A redirect may also carry a token.
   */
  readonly token?: Value;
  /** The tokens that the stores behind an intermediary returned for this request. */
  readonly tokens?: SessionTokens | undefined;
  /** Set if a fallback replaced a failed step, at this server or downstream. */
  readonly isDegraded?: true | undefined;
}

export interface ClientReply extends Message, ClientResponse {
  readonly kind: "Response";
}

/** The display styles of client messages, which are the same for all stores. */
export const CLIENT_MESSAGES: Readonly<Record<string, MessageStyle>> = {
  Request: { family: "client" },
  Response: { family: "client", reply: true },
};

/**
 * A property that must hold after every event. `check` runs after each event at a replica and examines that replica.
 * Any history that it needs is stored in its ghost state, which is plain data that no program can read.
 */
export interface Invariant<S = unknown, G = unknown, O = unknown> {
  /** A name such as `election-safety`. A scenario refers to it as `raft/election-safety`. */
  readonly name: string;
  /** The property, in one sentence. */
  readonly description: string;
  /** The paper and section that state the property. */
  readonly source: string;
  /**
   * True if the invariant tests the simulator's own bookkeeping rather than the simulated system. Reports omit such an
   * invariant unless it is violated.
   */
  readonly isSelfCheck?: true;
  /**
   * Creates the invariant's private bookkeeping (its ghost state), such as the leader seen in each term.
   *
   * @param nodes - The number of nodes in the cluster. Node IDs range from 0 to `nodes - 1`.
   * @param replicas - The number of replicas in the group that is being checked.
   */
  ghost(nodes: number, replicas: number): G;
  /** Returns undefined if the property holds, or else a one-sentence description of the violation. */
  check(ghost: G, state: S, node: NodeId, names: NodeNames): string | undefined;
  /**
   * Called when a node restarts after a crash, before `check` sees the node's restored state. Use it to update ghost
   * state that refers to the node's lost volatile state.
   */
  onRestart?(ghost: G, node: NodeId): void;
  /**
   * Returns the reason why the program does not guarantee the property with these options, or undefined if it does. By
   * default, the property applies with all options.
   */
  inapplicableReason?(options: O, replicas: number): string | undefined;
}
