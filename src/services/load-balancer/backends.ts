import { dequeue, enqueue, fifoLength } from "../../base/index.ts";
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
import { candidatesFor, chooseBackend, isFull, type Routed } from "./choose.ts";
import { indexOf, onFailure } from "./servers.ts";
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
    if (server !== "full" && !isFull(state, server)) return this.#take(server);
    // A retry that must avoid backend A is kept out of the shared queue. At the head of that queue, it could not take a
    // free connection to A, and would block the requests behind it that could. It waits in A's queue instead. This does
    // not send it to A, because `admit` chooses the backend again.
    const excluded = state.options.policy.retry?.target === "another" ? routed.failed.at(-1) : undefined;
    const queue = server === "full" ? (excluded ?? state.servers.all.length) : server;
    const tickets = state.tickets.get(call.slot) ?? [];
    state.tickets.set(call.slot, [...tickets, ++state.lastTicket]);
    enqueue(state.queues[queue]!, { slot: call.slot, ticket: state.lastTicket });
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
    const isFree = !isFull(this.state, server);
    if (isFree) this.#take(server);
    else this.state.triggered.connections = true;
    return isFree;
  }

  release(node: NodeId): void {
    const { servers } = this.state;
    servers.all[indexOf(servers, node)!]!.inFlight--;
  }

  hasUntriedNode(call: Call): boolean {
    return candidatesFor(this.state, this.#routed(call), this.ctx).length > 0;
  }

  onFailure(node: NodeId, failure: Failure): void {
    this.state.hadFailure = true;
    onFailure(this.state, indexOf(this.state.servers, node)!, failure, this.ctx);
  }

  onWaitEnded(call: Call, hasTimedOut: boolean): void {
    this.#endWait(call, this.state.tickets.get(call.slot)![0]!);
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
    const { state } = this;
    for (const queue of state.queues) {
      if (state.waiting === 0) return;
      for (; fifoLength(queue) > 0; dequeue(queue)) {
        const { slot, ticket } = queue.items[queue.head]!;
        if (state.tickets.get(slot)?.includes(ticket) !== true) continue;
        const call = this.rpc.calls.items[slot]!;
        const server = chooseBackend(state, this.#routed(call), this.ctx);
        if (typeof server !== "number" || isFull(state, server)) break;
        this.#endWait(call, ticket);
        resumeCall(this, call, this.#take(server));
      }
    }
  }

  #take(server: number): NodeId {
    const backend = this.state.servers.all[server]!;
    backend.inFlight++;
    return backend.node;
  }

  #endWait(call: Call, ticket: number): void {
    const { tickets } = this.state;
    const others = tickets.get(call.slot)!.filter((one) => one !== ticket);
    if (others.length === 0) tickets.delete(call.slot);
    else tickets.set(call.slot, others);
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
 * algorithms never skip a backend: the request waits until the backend for its key has a free connection. Returns false
 * without checking once `triggered.connections` is set.
 */
function avoidsFullBackend(state: BalancerState): boolean {
  const { connections, algorithm } = state.options;
  if (
    connections === undefined ||
    state.triggered.connections ||
    algorithm === "hash" ||
    algorithm === "consistent-hash"
  )
    return false;
  return state.servers.alive.some((server) => isFull(state, server));
}
