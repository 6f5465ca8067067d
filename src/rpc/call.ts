/** The state of an RPC client: its edges, sessions, calls and attempts. All of it is plain data. */
import type { Failure } from "./policy/retry.ts";
import type { Fifo, Slab } from "../base/index.ts";
import {
  NO_NODE,
  type CallId,
  type ClientResponse,
  type Context,
  type ErrorCode,
  type NodeId,
  type Operation,
  type SessionTokens,
  type Value,
} from "../runtime/index.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import type { Permit, PolicyState } from "./policy/layers.ts";
import type { Resolver, ResolverOptions } from "./resolver.ts";
import { selectUser, userOf, type Users } from "./users.ts";

/**
 * The client side of all calls that a node makes.
 *
 * A session and an ID identify a call. All attempts of a call carry the same pair, so a store that remembers the pairs
 * executes the call at most once. A session has one call in flight at a time and is retired after an indeterminate
 * outcome, like a process in Jepsen.
 */
export interface RpcClient {
  /** A program may append edges during a run. */
  readonly edges: Edge[];
  /** The calls in flight, indexed by `Call.slot`. */
  readonly calls: Slab<Call>;
  /** The sessions that are in use or idle, by ID. */
  readonly sessions: Map<number, Session>;
  /** The ID of the next new session. */
  nextSession: number;
  /** The increment between session IDs, which keeps the IDs of different nodes distinct. */
  readonly sessionStep: number;
  /** The results of finished calls, until the program collects them with `takeResult`. */
  readonly results: Fifo<CallResult>;
  /** The number of successful responses that completed a call. */
  timely: number;
  /** The number of successful responses that no call was waiting for, up to the number of timeouts. */
  late: number;
  /**
   * For each node, the slots of the calls that have attempts in flight there, with the number of those attempts. Built
   * by the first `callsAt` that would have to scan many calls.
   */
  slotsByNode: Map<NodeId, Map<number, number>> | undefined;
  /** Set if several users share the client. */
  users: Users | undefined;
}

/**
 * The strategy for choosing the node of a call's first attempt.
 *
 * - `leader-hint`: the node that last responded or was reported as the leader.
 * - `random`: any replica.
 * - `sticky`: the caller's home replica, which advances after a timeout.
 * - `named`: the node that discovery last announced, initially the first replica.
 * - `selector`: the node that the program's `Selector` chooses.
 * - A node ID: always that node.
 */
export type Target = "leader-hint" | "random" | "sticky" | "named" | "selector" | NodeId;

export interface EdgeOptions {
  /** The key under `services` of the system to call. Undefined in a scenario with a single system. */
  readonly to: string | undefined;
  /** The nodes of `to` that the edge chooses from, in ascending order. A redirect can lead to others. Default: all. */
  readonly nodes?: readonly NodeId[] | undefined;
  readonly policy: CallPolicy;
  readonly target: Target;
  /** The target for reads, if it differs from `target`. */
  readonly reads?: Target | undefined;
  /**
   * A per-caller number that gives callers different jitter and, with the target `sticky`, different initial replicas.
   * It does not change when unrelated systems or clients are added.
   */
  readonly ordinal: number;
  /** Whether each request carries the latest session tokens that its session received. */
  readonly hasToken?: boolean | undefined;
  /** Whether the edge carries health checks or heartbeats, which are left out of the response counts. */
  readonly isProbe?: boolean | undefined;
  /** Whether a redirect ends the call with `no-leader`, because the program itself keeps track of the leader. */
  readonly returnsRedirects?: boolean | undefined;
  /** Whether the program still uses the response to a canceled call, so that its HTTP stream must stay open. */
  readonly awaitsCanceled?: boolean | undefined;
  /** Set if the edge looks up the nodes of `to` in a registry. */
  readonly resolver?: ResolverOptions | undefined;
}

/** The calls from one node to one system under one policy. They share a circuit breaker, retry budget and so on. */
export interface Edge {
  options: EdgeOptions;
  layers: PolicyState;
  /** The ID of the latest call. IDs increase, so they also increase within every session. */
  lastId: number;
  inFlight: number;
  /** The number of attempts sent, excluding each call's first attempt. Includes attempts that follow a redirect. */
  resent: number;
  /** The number of deferred requests sent, and how many of them were resends. */
  delivered: number;
  redelivered: number;
  /** The number of read attempts sent. */
  readsSent: number;
  /** A stack of the IDs of sessions that are free for reuse. */
  idle: number[];
  /**
   * The node that is presumed to be the leader: the node that most recently served a call or was named in a redirect.
   * With the target `named`, only discovery announcements set it.
   */
  hint: NodeId | undefined;
  /** The version number of the latest accepted discovery announcement. */
  configuration: number;
  /** With the target `sticky`, the index of the home replica, modulo their number. It advances after a timeout. */
  home: number;
  /** The home replica, once it is chosen. Like an open connection, it stays the same while other replicas come and go. */
  homeNode: NodeId | undefined;
  /**
   * Set if the edge uses a registry. The edges to one system share it. `waiting` has the slots of the calls that may be
   * waiting for a lookup.
   */
  readonly discovery: { readonly resolver: Resolver; readonly waiting: Set<number> } | undefined;
}

export interface Session {
  /** The index of the session's edge. */
  readonly edge: number;
  /** Whether the session belongs to an upstream caller, whose write this node relays to a store. */
  readonly isForwarded: boolean;
  /**
   * The slot of the session's newest call, or undefined if it is idle. A forwarded session has several calls, linked by
   * `Call.previous`, if the upstream caller retries through this node while its earlier attempt is still in flight.
   */
  newest: number | undefined;
  tokens: SessionTokens | undefined;
}

/** The context that a call inherits from the request that causes it. */
export interface RequestContext {
  /** The upstream deadline on the monotonic clock, in microseconds, or Infinity. */
  readonly untilUs: number;
  /** Whether the upstream caller cancels the requests that it abandons. */
  readonly cancels?: boolean | undefined;
  readonly tenant?: string | undefined;
  readonly priority?: number | undefined;
  readonly tokens?: SessionTokens | undefined;
  /** The upstream call that this write relays. A store uses it to deduplicate the upstream caller's retries. */
  readonly origin?: CallId | undefined;
  /** The parent of the call's spans. */
  readonly span?: number | undefined;
  /** Whether the call repeats a failed call, such as a cache flush. If so, its first attempt counts as a retry. */
  readonly isResent?: boolean | undefined;
  /** Whether the call passes on a `DeferredRequest`. If the policy refuses the call, the caller keeps the request. */
  readonly isDeferred?: boolean | undefined;
  /** If set, only this incarnation of the server may execute the call. See `ClientRequest.process`. */
  readonly process?: number | undefined;
}

export interface CallOptions {
  /** A number by which the program recognizes the call's result. */
  readonly handle: number;
  /** Whether the operation has no side effects, so that a missing response counts as a definite failure. */
  readonly isReadOnly: boolean;
  /** A random number in [0, 1) that selects the first node, if the target allows more than one. */
  readonly nodeDraw: number;
  /** A random number in [0, 1) that determines the backoff jitter. */
  readonly jitter: number;
  readonly context: RequestContext | undefined;
  /** The node to call, regardless of the edge's target. */
  readonly pinned?: NodeId | undefined;
  /**
   * The call's ID. A program sets it to recognize responses that arrive after the call has ended. By default, the edge
   * assigns the ID.
   */
  readonly id?: number;
}

/** An operation in flight. Times are in microseconds on the monotonic clock, and Infinity if not set. */
export interface Call extends Omit<CallOptions, "id">, CallId {
  /** The call's index in `RpcClient.calls`. Also used as the key of the call's timers. */
  readonly slot: number;
  /** The slot of the next older call in the same session, if there is one. */
  previous: number | undefined;
  /** The index of the call's edge. */
  readonly edge: number;
  readonly operation: Operation;
  readonly sinceUs: number;
  /** The deadline. */
  readonly untilUs: number;
  /** The node of the latest attempt, or `NO_NODE` before the first. */
  node: NodeId;
  /** The session tokens to send. */
  tokens: SessionTokens | undefined;
  /** The session tokens that responses to this call have updated. */
  newTokens: SessionTokens | undefined;
  /** A linked list of unfinished attempts, newest first. */
  open: Attempt | undefined;
  /**
   * The call's permit for the policy layers outside the retry loop, or undefined if there are no such layers. `dueUs`
   * is the time at which a wait for the bulkhead times out.
   */
  permit: (Permit & { dueUs: number }) | undefined;
  /** The number of requests sent. */
  attempts: number;
  /** The number of rounds. A round is the first attempt or a retry, together with any hedges that follow it. */
  rounds: number;
  /** The retry state. Most calls never need it, so it is allocated only when an attempt fails or is redirected. */
  retries: Retries | undefined;
  /** Undefined if the current round has no hedging. */
  hedges: Hedges | undefined;
  /** Whether some attempt may have taken effect without a definite response. */
  isUncertain: boolean;
  /** The time at which the `timeout` timer fires. */
  armedUs: number;
  hasEnded: boolean;
  /** The send time of the attempt that got the response. Used for the latency breakdown. */
  sentUs: number;
  /** The time spent waiting for a bulkhead or connection. Used for the latency breakdown. */
  poolWaitUs: number;
}

/** The history of a call that has needed more than one attempt. */
export interface Retries {
  /** Whether the next attempt goes to `Call.node` again. If so, the call keeps its connection (see `Selector`). */
  staysOnNode: boolean;
  /** The nodes at which an attempt has failed, oldest first. */
  failedNodes: readonly NodeId[];
  /** The number of redirects followed and unreachable nodes skipped since the last backoff or timeout. */
  hops: number;
  backoffs: number;
  isBackingOff: boolean;
  /** The duration of the last backoff. */
  lastBackoffUs: number;
  /** The number of retry budget tokens that the last retry cost. */
  lastRetryCost: number;
  lastError: ErrorCode | undefined;
  /** The time spent in backoff before the attempt that got the response. */
  pausedUs: number;
  /** The start time of the current backoff. */
  pausedSinceUs: number;
  /** The timing of the attempts that have ended, oldest first. A late response can belong to one of them. */
  earlierAttempts: AttemptTiming[];
}

/** The hedging state of one round. */
interface Hedges {
  /** The nodes that the round's earlier attempts were sent to. */
  readonly nodes: NodeId[];
  /** The time of the next hedge. */
  dueUs: number;
}

/** One attempt of a call. It is either in flight or waiting for the bulkhead or a connection. */
export interface Attempt extends Permit {
  /** The attempt number within the call, or 0 until it is sent. */
  number: number;
  node: NodeId;
  awaitsConnection: boolean;
  /** Set while the attempt waits for a lookup: the time at which its timeout started. */
  lookupSinceUs: number | undefined;
  /** The time at which the attempt times out. */
  dueUs: number;
  /** The time at which the attempt entered the policy's layers. */
  startedUs: number;
  sentUs: number;
  /** The attempt's current span: a `wait` span while it waits for a connection, and a client span after it is sent. */
  span: number;
  next: Attempt | undefined;
}

export type AttemptTiming = Pick<Attempt, "number" | "sentUs"> & Pick<Retries, "pausedUs">;

export interface CallResult {
  readonly call: Call;
  /**
   * - `ok`: the operation took effect, and `value` is its result.
   * - `fail`: the operation definitely did not take effect.
   * - `info`: the outcome is indeterminate.
   */
  readonly type: "ok" | "fail" | "info";
  readonly value: Value;
  /** The error code. Undefined if the call succeeded or if a `cas` failed its comparison. */
  readonly error: ErrorCode | undefined;
  /** The response that ended the call, if any. */
  readonly response: ClientResponse | undefined;
}

/** Selects nodes for an edge whose target is `selector`, and tracks the attempts in flight at each node. */
export interface Selector {
  /**
   * Selects a node for the call's next attempt and reserves a connection to it. Returns `none` if no node is eligible.
   * Returns `wait` if all eligible nodes are at their connection limit. The program then calls `resumeCall` when a
   * connection becomes free.
   */
  acquire(call: Call): NodeId | "wait" | "none";
  /** After `acquire` has returned `wait`, returns the nodes that could serve the call, and the connection limit of each. */
  awaitedConnections(call: Call): { readonly nodes: readonly NodeId[]; readonly limit: number };
  /** Reserves a connection to a specific node, such as the target of a redirect. Returns whether this succeeded. */
  acquireNode(call: Call, node: NodeId): boolean;
  release(call: Call, node: NodeId): void;
  /** Returns whether an eligible node remains at which the call has not failed. */
  hasUntriedNode(call: Call): boolean;
  /** Called for any response to an unfinished attempt, including an error. `sentUs` is on the monotonic clock. */
  onResponse(call: Call, node: NodeId, sentUs: number): void;
  onFailure(call: Call, node: NodeId, failure: Failure): void;
  /** Called when an attempt leaves the queue without getting a connection. */
  onWaitEnded(call: Call, hasTimedOut: boolean): void;
  /** The longest wait for a connection, in microseconds. */
  readonly queueTimeoutUs: number;
}

/** The state and context that the RPC client's functions need to handle one event. */
export interface Caller {
  readonly rpc: RpcClient;
  readonly ctx: Context;
  /** Required if an edge has the target `selector`. */
  readonly selector?: Selector | undefined;
}

/** Returns a call's edge. If users share the edge, makes the call's user the current one. */
export function edgeOf({ rpc }: Caller, call: Call): Edge {
  if (rpc.users !== undefined) selectUser(rpc, userOf(rpc, call));
  return rpc.edges[call.edge]!;
}

/** Returns a call's `retries`, creating them if necessary. */
export function retriesOf(call: Call): Retries {
  return (call.retries ??= {
    staysOnNode: false,
    failedNodes: [],
    hops: 0,
    backoffs: 0,
    isBackingOff: false,
    lastBackoffUs: 0,
    lastRetryCost: 0,
    lastError: undefined,
    pausedUs: 0,
    pausedSinceUs: 0,
    earlierAttempts: [],
  });
}

/** Returns the number of attempts in a call's current round. */
export function copiesOf({ hedges }: Call): number {
  return 1 + (hedges?.nodes.length ?? 0);
}

export function isHedgeDue({ hedges }: Call, nowUs: number): boolean {
  return hedges !== undefined && nowUs >= hedges.dueUs;
}

/** Returns the selector that chooses the nodes of a call, if any. */
export function selectorOf(caller: Caller, call: Call): Selector | undefined {
  const { selector } = caller;
  return selector !== undefined && edgeOf(caller, call).options.target === "selector" ? selector : undefined;
}

/** Returns a call's unfinished attempts, oldest first. */
export function openAttempts({ open }: Call): Attempt[] {
  const attempts: Attempt[] = [];
  for (let attempt = open; attempt !== undefined; attempt = attempt.next) attempts.unshift(attempt);
  return attempts;
}

/** Returns the calls in flight that satisfy `matches`, by edge and then oldest first. */
export function callsInFlight({ calls }: RpcClient, matches: (call: Call) => boolean = () => true): Call[] {
  return calls.items.filter((call): call is Call => call !== undefined && matches(call)).sort(byEdgeAndAge);
}

/** Above this number of slots, `callsAt` builds an index. An index slows down every attempt, so a small client has none. */
const MAX_SCANNED_SLOTS = 64;

/** Returns the calls with an attempt in flight at a node, in the order of `callsInFlight`. */
export function callsAt(rpc: RpcClient, node: NodeId): Call[] {
  const { items } = rpc.calls;
  if (rpc.slotsByNode === undefined) {
    if (items.length <= MAX_SCANNED_SLOTS)
      return callsInFlight(rpc, (call) => openAttempts(call).some((attempt) => attempt.node === node));
    rpc.slotsByNode = new Map();
    for (const call of callsInFlight(rpc))
      for (const attempt of openAttempts(call)) indexAttempt(rpc, call, attempt, 1);
  }
  const calls = Array.from(rpc.slotsByNode.get(node)?.keys() ?? [], (slot) => items[slot]!);
  return calls.sort((a, b) => byEdgeAndAge(a, b) || a.slot - b.slot);
}

/** Adds an attempt to `RpcClient.slotsByNode`, or removes it. Ignores an attempt that has not been sent. */
export function indexAttempt(
  { slotsByNode }: RpcClient,
  { slot }: Call,
  { node }: Attempt,
  by: 1 | -1,
): void {
  if (slotsByNode === undefined || node === NO_NODE) return;
  const slots = slotsByNode.get(node) ?? new Map<number, number>();
  const count = (slots.get(slot) ?? 0) + by;
  if (count === 0) slots.delete(slot);
  else slots.set(slot, count);
  slotsByNode.set(node, slots);
}

function byEdgeAndAge(a: Call, b: Call): number {
  return a.edge - b.edge || a.sinceUs - b.sinceUs || a.id - b.id;
}
