import {
  recordArrival,
  resumeCall,
  type Call,
  type Caller,
  type Failure,
  type RpcClient,
  type Selector,
} from "../../rpc/index.ts";
import type { Context, NodeId } from "../../runtime/index.ts";
import { blockersOf, candidatesFor, chooseBackend, hasCandidate, isHashed, type Routed } from "./choose.ts";
import {
  addWaiter,
  block,
  headOf,
  nextReady,
  removeWaiter,
  unblock,
  type Waiter,
} from "./connection-queues.ts";
import { findBySum, MEMBERS, OPEN, totalOf } from "./pool.ts";
import { addInFlight, indexOf, isFull, onFailure, recordResponseTime } from "./servers.ts";
import { EDGES, type BalancerState } from "./state.ts";

/**
 * Selects a backend for each attempt, or queues the attempt until a connection is free. A new instance is created for each event.
 */
export class Backends implements Caller, Selector {
  readonly state: BalancerState;
  readonly rpc: RpcClient;
  readonly ctx: Context;
  /** The backend that the latest waiting attempt needs, or `full` if any eligible backend could serve it. */
  #awaited: number | "full" = "full";

  constructor(state: BalancerState, ctx: Context) {
    this.state = state;
    this.rpc = state.rpc;
    this.ctx = ctx;
  }

  get selector(): Selector {
    return this;
  }

  get queueTimeoutUs(): number {
    return this.state.options.connections!.queueTimeout;
  }

  acquire(call: Call): NodeId | "wait" | "none" {
    const { state } = this;
    if (avoidsFullBackend(state)) state.triggered.connections = true;
    recordArrival(state.saturation, state.waiting);
    const routed = this.#routed(call);
    const server = chooseBackend(state, routed, this.ctx);
    if (server === "none") return server;
    if (server !== "full" && !this.#isFull(server)) return this.#take(server);
    // A retry that must avoid backend A is kept out of the shared queue. At the head of that queue, it could not take a
    // free connection to A, and would block the requests behind it that could. It waits in A's queue instead. This does
    // not send it to A, because `admit` chooses the backend again.
    const excluded = state.options.policy.retry?.target === "another" ? routed.failed.at(-1) : undefined;
    const queue = server === "full" ? (excluded ?? state.servers.all.length) : server;
    addWaiter(state.queues, queue, call.slot);
    this.#countWaiting(call, 1);
    state.triggered.connections = true;
    this.#awaited = server;
    return "wait";
  }

  awaitedConnections(call: Call): { nodes: NodeId[]; limit: number } {
    const { state, ctx } = this;
    const servers =
      this.#awaited === "full" ? candidatesFor(state, this.#routed(call), ctx) : [this.#awaited];
    return {
      nodes: servers.map((server) => state.servers.all[server]!.node),
      limit: state.options.connections!.max,
    };
  }

  acquireNode(node: NodeId): boolean {
    const server = indexOf(this.state.servers, node);
    if (server === undefined) return false;
    const isFree = !this.#isFull(server);
    if (isFree) this.#take(server);
    else this.state.triggered.connections = true;
    return isFree;
  }

  release(node: NodeId): void {
    const server = indexOf(this.state.servers, node)!;
    addInFlight(this.state, server, -1);
    unblock(this.state.queues, server);
  }

  hasUntriedNode(call: Call): boolean {
    return hasCandidate(this.state, this.#routed(call), this.ctx);
  }

  onResponse(node: NodeId, sentUs: number): void {
    const { state, ctx } = this;
    if (state.options.algorithm === "least-response-time")
      recordResponseTime(state, indexOf(state.servers, node)!, ctx.monotonicTime() - sentUs);
  }

  onFailure(node: NodeId, failure: Failure): void {
    this.state.hadFailure = true;
    onFailure(this.state, indexOf(this.state.servers, node)!, failure, this.ctx);
  }

  onWaitEnded(call: Call, hasTimedOut: boolean): void {
    this.#endWait(call, this.state.queues.bySlot.get(call.slot)![0]!);
    if (!hasTimedOut) return;
    this.state.triggered["connections.queueTimeout"] = true;
    if (call.edge === EDGES.requests) this.state.queueTimeouts = (this.state.queueTimeouts ?? 0) + 1;
    // The queue timeout defaults to the policy's timeout, which has then had an effect too.
    const { options, layers } = this.rpc.edges[call.edge]!;
    if (this.queueTimeoutUs === options.policy.timeoutUs) layers.triggered.timeout = true;
    this.state.saturation.heldBack++;
  }

  /** Sends queued attempts while connections are free. */
  admit(): void {
    const {
      queues,
      servers: { pool },
    } = this.state;
    let from = 0;
    while (totalOf(pool, OPEN) > 0) {
      // A retry may return to the backend where it failed once no other has a free connection.
      if (totalOf(pool, OPEN) === 1) unblock(queues, findBySum(pool, OPEN, 0));
      const queue = nextReady(queues, from);
      if (queue === undefined) return;
      from = this.#admitHead(queue) ? queue : queue + 1;
    }
  }

  /** Sends the oldest attempt in a queue if it can get a connection. Returns whether it did. */
  #admitHead(queue: number): boolean {
    const { state, ctx } = this;
    const waiter = headOf(state.queues, queue);
    if (waiter === undefined) {
      block(state.queues, queue, NONE);
      return false;
    }
    const call = this.rpc.calls.items[waiter.slot]!;
    const routed = this.#routed(call);
    const server = chooseBackend(state, routed, ctx);
    if (typeof server === "number" && !this.#isFull(server)) {
      this.#endWait(call, waiter);
      resumeCall(this, call, this.#take(server));
      return true;
    }
    // The eligible backends of a hedged call can change while it waits, so its queue stays ready.
    if (isHashed(state.options) && call.hedges === undefined)
      block(state.queues, queue, blockersOf(state, routed, ctx));
    return false;
  }

  #isFull(server: number): boolean {
    return isFull(this.state.servers.all[server]!, this.state.options);
  }

  #take(server: number): NodeId {
    addInFlight(this.state, server, 1);
    return this.state.servers.all[server]!.node;
  }

  #endWait(call: Call, waiter: Waiter): void {
    removeWaiter(this.state.queues, waiter);
    this.#countWaiting(call, -1);
  }

  #countWaiting({ edge }: Call, by: 1 | -1): void {
    this.state.waiting += by;
    if (edge === EDGES.requests) this.state.waitingLoad += by;
  }

  #routed({ handle, retries, hedges }: Call): Routed {
    return {
      incoming: this.state.pending.items[handle]!,
      failed: retries === undefined ? NONE : this.#indexesOf(retries.failedNodes),
      hedged: hedges === undefined ? NONE : this.#indexesOf(hedges.nodes),
    };
  }

  #indexesOf(nodes: readonly NodeId[]): readonly number[] {
    return nodes.flatMap((node) => indexOf(this.state.servers, node) ?? []);
  }
}

const NONE: readonly number[] = [];

/**
 * Returns whether the algorithm must skip at least one backend because that backend is at its connection limit. Hash
 * algorithms never skip a backend: the request waits until the backend for its key has a free connection.
 */
function avoidsFullBackend({ options, servers: { pool } }: BalancerState): boolean {
  return totalOf(pool, OPEN) < totalOf(pool, MEMBERS) && !isHashed(options);
}
