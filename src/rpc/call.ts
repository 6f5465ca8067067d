/** The state of an RPC client: its edges, sessions, calls and attempts. All of it is plain data. */
import type { Failure } from "./policy/retry.ts";
import type { Fifo, Slab } from "../base/index.ts";
import type {
  CallId,
  ClientResponse,
  Context,
  ErrorCode,
  NodeId,
  Operation,
  SessionTokens,
  Value,
} from "../runtime/index.ts";
import type { CallPolicy } from "./policy/call-policy.ts";
import type { Permit, PolicyState } from "./policy/layers.ts";

/**
 * The client side of all calls that a node makes.
 *
 * A session and an ID identify a call. All attempts of a call carry the same pair, so a store that remembers the pairs
 * executes the call at most once. A session has one call in flight at a time and is retired after an indeterminate
 * outcome, like a process in Jepsen.
 */
export interface RpcClient {
  readonly edges: readonly Edge[];
  /** The calls in flight. A call's handle in this table is its slot, which is also the key of its timers. */
  readonly calls: Slab<Call>;
  /** The sessions that are in use or idle, by ID. */
  readonly sessions: Map<number, Session>;
  /** The ID of the next new session, and the step to the one after it. They keep IDs unique across nodes. */
  nextSession: number;
  readonly sessionStep: number;
  /** The results that the program has yet to take. */
  readonly results: Fifo<CallResult>;
  /** Counts of successful responses: those that completed a call, and those that arrived for an abandoned attempt. */
  timely: number;
  late: number;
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
}

/** The calls from one node to one system under one policy. They share a circuit breaker, retry budget and so on. */
export interface Edge {
  options: EdgeOptions;
  layers: PolicyState;
  /** The ID of the latest call. IDs increase, so they also increase within every session. */
  lastId: number;
  inFlight: number;
  /** The number of attempts after the first of each call, including those that follow a redirect. Counted when sent. */
  resent: number;
  /** The number of read attempts sent. */
  readsSent: number;
  /** A stack of the IDs of sessions that are free for reuse. */
  readonly idle: number[];
  /**
   * The node that is presumed to be the leader: the node that most recently served a call or was named in a redirect.
   * With the target `named`, only discovery announcements set it.
   */
  hint: NodeId | undefined;
  /** The version number of the latest accepted discovery announcement. */
  configuration: number;
  /** With the target `sticky`, the index of the replica to call. It advances when that replica does not respond. */
  home: number;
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
  /** The upstream call whose session a write continues, so that a store deduplicates the upstream caller's retries. */
  readonly origin?: CallId | undefined;
  /** The parent of the call's spans. */
  readonly span?: number | undefined;
  /** Whether the call repeats an earlier one, as after a failed cache flush. Even its first attempt counts as a retry. */
  readonly isResent?: boolean | undefined;
  /** The incarnation of the server that alone may execute the call. See `ClientRequest.process`. */
  readonly process?: number | undefined;
}

/** The context of a background call that repeats a failed one. */
export const RETRY_CONTEXT: RequestContext = { untilUs: Infinity, isResent: true };

export interface CallOptions {
  /** A number by which the program recognizes the call's result. */
  readonly handle: number;
  /** Whether the operation has no side effects, so that a missing response counts as a definite failure. */
  readonly isReadOnly: boolean;
  /** Random numbers in [0, 1). They select the first node, if the target leaves a choice, and the backoff jitter. */
  readonly nodeDraw: number;
  readonly jitter: number;
  readonly context: RequestContext | undefined;
  /** The node to call, regardless of the edge's target. */
  readonly pinned?: NodeId | undefined;
  /** The call's ID, if the program needs to recognize a response after the call has ended. Default: the edge's next. */
  readonly id?: number;
}

/** An operation in flight. Times are in microseconds on the monotonic clock, and Infinity if not set. */
export interface Call extends Omit<CallOptions, "id">, CallId {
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
  /** The tokens to send, and those among them that responses to this call have updated. */
  tokens: SessionTokens | undefined;
  newTokens: SessionTokens | undefined;
  /** A linked list of unfinished attempts, newest first. */
  open: Attempt | undefined;
  /**
   * What the call holds in the layers outside the retry loop, and the end of its wait for a bulkhead there. Undefined
   * if the policy has no such layers.
   */
  permit: (Permit & { dueUs: number }) | undefined;
  /** The number of requests sent. */
  attempts: number;
  /** The number of rounds. A round is the first attempt or a retry, together with any hedges that follow it. */
  rounds: number;
  /** Undefined until an attempt fails or is redirected. Most calls never need it, and allocation dominates their cost. */
  retries: Retries | undefined;
  /** Undefined if the current round has no hedging. */
  hedges: Hedges | undefined;
  /** Whether some attempt may have taken effect without a definite response. */
  isUncertain: boolean;
  /** The time at which the `timeout` timer fires. */
  armedUs: number;
  hasEnded: boolean;
  /**
   * For the latency breakdown: the send time of the attempt that got the response, and the time that it waited for a
   * bulkhead or connection.
   */
  sentUs: number;
  poolWaitUs: number;
}

/** The history of a call that has needed more than one attempt. */
export interface Retries {
  /** Whether the next attempt goes to `Call.node` again. The call meanwhile keeps its place there (see `Selector`). */
  staysOnNode: boolean;
  /** The nodes at which an attempt has failed, oldest first. */
  failedNodes: readonly NodeId[];
  /** The number of redirects followed and unreachable nodes skipped since the last backoff or timeout. */
  hops: number;
  backoffs: number;
  isBackingOff: boolean;
  /** The length of the last backoff, and the cost of the last retry in budget tokens. */
  lastBackoffUs: number;
  lastRetryCost: number;
  lastError: ErrorCode | undefined;
  /** The time spent in backoff before the attempt that got the response, and the start of the current backoff. */
  pausedUs: number;
  pausedSinceUs: number;
  /** The timing of the attempts that have ended, oldest first. A late response can belong to one of them. */
  readonly earlierAttempts: AttemptTiming[];
}

/** The hedging of one round. */
interface Hedges {
  /** The nodes of the round's attempts before the latest one. */
  readonly nodes: NodeId[];
  /** The time of the next hedge. */
  dueUs: number;
}

/** One request: in flight, or waiting for the bulkhead or a connection. */
export interface Attempt extends Permit {
  /** The attempt number within the call, or 0 until it is sent. */
  number: number;
  node: NodeId;
  awaitsConnection: boolean;
  /** The time at which the attempt times out. */
  dueUs: number;
  /** The times at which the attempt entered the policy's layers and was sent. */
  startedUs: number;
  sentUs: number;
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
  /** Undefined if `type` is `ok`, and for a `cas` whose comparison failed. */
  readonly error: ErrorCode | undefined;
  /** The response that ended the call, if one did. */
  readonly response: ClientResponse | undefined;
}

/** Chooses the nodes of an edge whose target is `selector`, and tracks the attempts in flight at each. */
export interface Selector {
  /**
   * Takes a place at a node for the call's next attempt. Returns `none` if there is no eligible node. Returns `wait` if
   * all are at their connection limit, in which case the program calls `resumeCall` when one becomes free.
   */
  acquire(call: Call): NodeId | "wait" | "none";
  /** Takes a place at the node that a redirect names. Returns false if that is impossible. */
  acquireNode(node: NodeId): boolean;
  release(node: NodeId): void;
  /** Returns whether an eligible node remains at which the call has not failed. */
  hasUntriedNode(call: Call): boolean;
  onFailure(node: NodeId, failure: Failure): void;
  /** Called when an attempt stops waiting without a connection. */
  onWaitEnded(call: Call, hasTimedOut: boolean): void;
  /** The longest wait for a connection, in microseconds. */
  readonly queueTimeoutUs: number;
}

/** What the client's functions need while they handle one event. */
export interface Caller {
  readonly rpc: RpcClient;
  readonly ctx: Context;
  /** Required if an edge has the target `selector`. */
  readonly selector?: Selector | undefined;
}

export function edgeOf({ rpc }: Caller, { edge }: Call): Edge {
  return rpc.edges[edge]!;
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
  return calls.items
    .filter((call): call is Call => call !== undefined && matches(call))
    .sort((a, b) => a.edge - b.edge || a.sinceUs - b.sinceUs || a.id - b.id);
}
