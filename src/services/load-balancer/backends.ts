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
import { destinationOf, edgeKindOf, EDGES, type Destination } from "./destination.ts";
import { findBySum, MEMBERS, OPEN, totalOf } from "./pool.ts";
import { addInFlight, indexOf, isFull, onFailure, recordResponseTime } from "./servers.ts";
import type { BalancerState } from "./state.ts";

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
    const destination = destinationOf(this.state, call);
    const { options, servers, triggered } = destination;
    if (avoidsFullBackend(destination)) triggered.connections = true;
    recordArrival(destination.saturation, destination.waiting);
    const routed = this.#routed(call);
    const server = chooseBackend(destination, routed, this.ctx);
    if (server === "none") return server;
    if (server !== "full" && hasFreeConnection(destination, server)) return take(destination, server);
    // A retry that must avoid backend A is kept out of the shared queue. At the head of that queue, it could not take a
    // free connection to A, and would block the requests behind it that could. It waits in A's queue instead. This does
    // not send it to A, because `admit` chooses the backend again.
    const excluded = options.policy.retry?.target === "another" ? routed.failed.at(-1) : undefined;
    const queue = server === "full" ? (excluded ?? servers.all.length) : server;
    addWaiter(destination.queues, queue, call.slot);
    this.#countWaiting(call, 1);
    triggered.connections = true;
    this.#awaited = server;
    return "wait";
  }

  awaitedConnections(call: Call): { nodes: NodeId[]; limit: number } {
    const destination = destinationOf(this.state, call);
    const servers =
      this.#awaited === "full" ? candidatesFor(destination, this.#routed(call), this.ctx) : [this.#awaited];
    return {
      nodes: servers.map((server) => destination.servers.all[server]!.node),
      limit: destination.options.connections!.max,
    };
  }

  acquireNode(call: Call, node: NodeId): boolean {
    const destination = destinationOf(this.state, call);
    const server = indexOf(destination.servers, node);
    if (server === undefined) return false;
    const isFree = hasFreeConnection(destination, server);
    if (isFree) take(destination, server);
    else destination.triggered.connections = true;
    return isFree;
  }

  release(call: Call, node: NodeId): void {
    const destination = destinationOf(this.state, call);
    const server = indexOf(destination.servers, node)!;
    addInFlight(destination, server, -1);
    unblock(destination.queues, server);
  }

  hasUntriedNode(call: Call): boolean {
    return hasCandidate(destinationOf(this.state, call), this.#routed(call), this.ctx);
  }

  onResponse(call: Call, node: NodeId, sentUs: number): void {
    if (this.state.options.algorithm !== "least-response-time") return;
    const destination = destinationOf(this.state, call);
    recordResponseTime(destination, indexOf(destination.servers, node)!, this.ctx.monotonicTime() - sentUs);
  }

  onFailure(call: Call, node: NodeId, failure: Failure): void {
    const destination = destinationOf(this.state, call);
    this.state.hadFailure = true;
    onFailure(destination, indexOf(destination.servers, node)!, failure, this.ctx);
  }

  onWaitEnded(call: Call, hasTimedOut: boolean): void {
    const { queues, triggered, saturation } = destinationOf(this.state, call);
    this.#endWait(call, queues.bySlot.get(call.slot)![0]!);
    if (!hasTimedOut) return;
    triggered["connections.queueTimeout"] = true;
    if (edgeKindOf(call) === EDGES.requests) this.state.queueTimeouts = (this.state.queueTimeouts ?? 0) + 1;
    // The queue timeout defaults to the policy's timeout, which has then had an effect too.
    const { options, layers } = this.rpc.edges[call.edge]!;
    if (this.queueTimeoutUs === options.policy.timeoutUs) layers.triggered.timeout = true;
    saturation.heldBack++;
  }

  /** Sends a destination's queued attempts while connections are free. */
  admit(destination: Destination): void {
    const {
      queues,
      servers: { pool },
    } = destination;
    let from = 0;
    while (totalOf(pool, OPEN) > 0) {
      // A retry may return to the backend where it failed once no other has a free connection.
      if (totalOf(pool, OPEN) === 1) unblock(queues, findBySum(pool, OPEN, 0));
      const queue = nextReady(queues, from);
      if (queue === undefined) return;
      from = this.#admitHead(destination, queue) ? queue : queue + 1;
    }
  }

  /** Sends the oldest attempt in a queue if it can get a connection. Returns whether it did. */
  #admitHead(destination: Destination, queue: number): boolean {
    const { queues, options } = destination;
    const waiter = headOf(queues, queue);
    if (waiter === undefined) {
      block(queues, queue, NONE);
      return false;
    }
    const call = this.rpc.calls.items[waiter.slot]!;
    const routed = this.#routed(call);
    const server = chooseBackend(destination, routed, this.ctx);
    if (typeof server === "number" && hasFreeConnection(destination, server)) {
      this.#endWait(call, waiter);
      resumeCall(this, call, take(destination, server));
      return true;
    }
    // The eligible backends of a hedged call can change while it waits, so its queue stays ready.
    if (isHashed(options) && call.hedges === undefined)
      block(queues, queue, blockersOf(destination, routed, this.ctx));
    return false;
  }

  #endWait(call: Call, waiter: Waiter): void {
    removeWaiter(destinationOf(this.state, call).queues, waiter);
    this.#countWaiting(call, -1);
  }

  #countWaiting(call: Call, by: 1 | -1): void {
    destinationOf(this.state, call).waiting += by;
    this.state.waiting += by;
    if (edgeKindOf(call) === EDGES.requests) this.state.waitingLoad += by;
  }

  #routed(call: Call): Routed {
    const { handle, retries, hedges } = call;
    return {
      incoming: this.state.pending.items[handle]!,
      failed: retries === undefined ? NONE : this.#indexesOf(call, retries.failedNodes),
      hedged: hedges === undefined ? NONE : this.#indexesOf(call, hedges.nodes),
    };
  }

  #indexesOf(call: Call, nodes: readonly NodeId[]): readonly number[] {
    const { servers } = destinationOf(this.state, call);
    return nodes.flatMap((node) => indexOf(servers, node) ?? []);
  }
}

function hasFreeConnection({ servers, options }: Destination, server: number): boolean {
  return !isFull(servers.all[server]!, options);
}

function take(destination: Destination, server: number): NodeId {
  addInFlight(destination, server, 1);
  return destination.servers.all[server]!.node;
}

const NONE: readonly number[] = [];

/**
 * Returns whether the algorithm must skip at least one backend because that backend is at its connection limit. Hash
 * algorithms never skip a backend: the request waits until the backend for its key has a free connection.
 */
function avoidsFullBackend({ options, servers: { pool } }: Destination): boolean {
  return totalOf(pool, OPEN) < totalOf(pool, MEMBERS) && !isHashed(options);
}
