/**
 * Matches each response with the request that it answers, for the server spans and the endpoint metrics of all
 * programs, and for the sizes of responses. It only observes messages.
 */
import type { Kernel } from "../../kernel/index.ts";
import type { NodeSpec } from "../node/node.ts";
import type { CallId, ClientReply, ClientRequest, NodeId } from "../program/program.ts";
import type { CallOutcome, CallRecorder } from "./calls.ts";
import { isProbe } from "./samples.ts";
import { serverSpanOf, type SpanRecorder } from "./spans.ts";

/** A request that has reached a server and has not ended. */
interface OpenRequest {
  readonly node: NodeId;
  readonly from: NodeId;
  readonly request: ClientRequest;
  /** The time of arrival at the node, before any wait for its CPU or for a pause to end. */
  readonly startUs: number;
  /** The next request in the same bucket. It arrived later. */
  next: OpenRequest | undefined;
}

export interface ServersCheckpoint {
  readonly open: readonly OpenRequest[];
  readonly latest: ReadonlyMap<string, ClientRequest>;
}

const INITIAL_BUCKETS = 64;

export class ServerRecorder {
  /**
   * A hash table of the open requests by call, with separate chaining. The length is a power of two. A `Map` of arrays
   * takes twice the memory, and rebuilds its table every few deletions.
   */
  #buckets = createBuckets(INITIAL_BUCKETS);
  #count = 0;
  /** The crashed nodes whose requests are still in the table. Removing them together takes one scan for a whole fleet. */
  readonly #crashed = new Set<NodeId>();
  /** For each node and session, the latest request that is executed at most once. See `ClientRequest.process`. */
  #latest = new Map<string, ClientRequest>();
  readonly #kernel: Kernel;
  readonly #nodes: readonly NodeSpec[];
  readonly #spans: SpanRecorder | undefined;
  readonly #calls: CallRecorder | undefined;

  constructor(kernel: Kernel, nodes: readonly NodeSpec[], spans?: SpanRecorder, calls?: CallRecorder) {
    this.#kernel = kernel;
    this.#nodes = nodes;
    this.#spans = spans;
    this.#calls = calls;
  }

  /** The number of open requests. */
  get count(): number {
    this.#removeCrashed();
    return this.#count;
  }

  onRequest(node: NodeId, from: NodeId, request: ClientRequest): void {
    if (isProbe(request) || this.#isDuplicate(node, request)) return;
    this.#removeCrashed();
    // A request that one replica forwards to another stays open at the first. A cache or load balancer also relays a
    // write under its caller's ID, but that write is a new request to another system.
    if (this.#nodes[from]!.group === this.#nodes[node]!.group)
      for (let open = this.#firstOf(request); open !== undefined; open = open.next)
        if (open.node === from && isSameCall(open.request, request)) return;
    const startUs = this.#kernel.queue.nowUs - (request.queuedUs ?? 0) - (request.cpuUs ?? 0);
    if (this.#count === this.#buckets.length) this.#fill(this.#all(), 2 * this.#count);
    this.#add({ node, from, request, startUs, next: undefined });
    this.#spans?.startServer(node, from, request, startUs);
  }

  /**
   * Ends the request that a response answers, and returns it. A response without an attempt number answers all attempts
   * at its node.
   */
  onResponse(node: NodeId, to: NodeId, reply: ClientReply): ClientRequest | undefined {
    this.#removeCrashed();
    const { attempt, outcome } = reply;
    const error = outcome === "redirect" ? "redirected" : reply.error;
    const isError = error !== undefined || outcome === "info";
    const counted = isError ? "error" : reply.isDegraded === true ? "degraded" : "ok";
    let forwarded: OpenRequest | undefined;
    let answered: ClientRequest | undefined;
    for (let open = this.#firstOf(reply); open !== undefined; open = open.next) {
      if (open.from !== to || !isSameCall(open.request, reply)) continue;
      if (open.node !== node) {
        if (this.#nodes[open.node]!.group === this.#nodes[node]!.group) forwarded = open;
      } else if (attempt === undefined || attempt === open.request.attempt) {
        this.#end(open, counted, error, outcome);
        if (attempt !== undefined) return open.request;
        answered = open.request;
      }
    }
    // In some stores, one replica receives a request and another responds to it.
    if (answered !== undefined || attempt !== undefined || forwarded === undefined) return answered;
    this.#end(forwarded, counted, error, outcome);
    return forwarded.request;
  }

  onCanceled(node: NodeId, request: ClientRequest): void {
    const open = this.#find(node, request);
    if (open !== undefined) this.#end(open, "error", "canceled");
  }

  /** Counts a request that is about to crash its server as an error. The crash then ends its span. */
  onFatal(node: NodeId, request: ClientRequest): void {
    const { nowUs } = this.#kernel.queue;
    const open = this.#find(node, request);
    if (open !== undefined) this.#calls?.onServed(nowUs, node, open.request, "error", nowUs - open.startUs);
  }

  #find(node: NodeId, request: ClientRequest): OpenRequest | undefined {
    this.#removeCrashed();
    for (let open = this.#firstOf(request); open !== undefined; open = open.next) {
      const { attempt, copy } = open.request;
      if (open.node !== node || !isSameCall(open.request, request)) continue;
      if (attempt === request.attempt && copy === request.copy) return open;
    }
    return undefined;
  }

  onCrash(node: NodeId): void {
    this.#crashed.add(node);
    this.#spans?.onCrash(node);
    this.#calls?.resources.onCrash(this.#kernel.queue.nowUs, node);
  }

  #removeCrashed(): void {
    if (this.#crashed.size === 0) return;
    for (const open of this.#all()) if (this.#crashed.has(open.node)) this.#remove(open);
    this.#crashed.clear();
  }

  #isDuplicate(node: NodeId, request: ClientRequest): boolean {
    if (request.process === undefined) return false;
    const key = `${node} ${request.session}`;
    const { id, attempt = 1 } = this.#latest.get(key) ?? { id: -1 };
    if (request.id < id || (request.id === id && (request.attempt ?? 1) <= attempt)) return true;
    this.#latest.set(key, request);
    return false;
  }

  #end(open: OpenRequest, counted: CallOutcome, error?: string, outcome?: ClientReply["outcome"]): void {
    const { nowUs } = this.#kernel.queue;
    this.#remove(open);
    this.#spans?.end(serverSpanOf(open.request), error, outcome);
    this.#calls?.onServed(nowUs, open.node, open.request, counted, nowUs - open.startUs);
  }

  #indexOf({ session, id }: CallId): number {
    const hash = Math.imul(Math.imul(session, 0x85ebca6b) + id, 0x9e3779b1);
    return hash >>> (Math.clz32(this.#buckets.length) + 1);
  }

  #firstOf(call: CallId): OpenRequest | undefined {
    return this.#buckets[this.#indexOf(call)];
  }

  #add(open: OpenRequest): void {
    const index = this.#indexOf(open.request);
    let last = this.#buckets[index];
    while (last?.next !== undefined) last = last.next;
    open.next = undefined;
    if (last === undefined) this.#buckets[index] = open;
    else last.next = open;
    this.#count++;
  }

  /** Keeps `open.next`, so that a loop over the bucket can continue. */
  #remove(open: OpenRequest): void {
    const index = this.#indexOf(open.request);
    let previous = this.#buckets[index]!;
    if (previous === open) this.#buckets[index] = open.next;
    else {
      while (previous.next !== open) previous = previous.next!;
      previous.next = open.next;
    }
    this.#count--;
  }

  /** Returns the open requests. Those of one call are in order of arrival. */
  #all(): OpenRequest[] {
    const all: OpenRequest[] = [];
    for (const first of this.#buckets)
      for (let open = first; open !== undefined; open = open.next) all.push(open);
    return all;
  }

  #fill(requests: readonly OpenRequest[], buckets: number): void {
    this.#buckets = createBuckets(buckets);
    this.#count = 0;
    for (const open of requests) this.#add(open);
  }

  checkpoint(): ServersCheckpoint {
    this.#removeCrashed();
    return { open: this.#all().map(unlinked), latest: new Map(this.#latest) };
  }

  restore({ open, latest }: ServersCheckpoint): void {
    this.#crashed.clear();
    this.#fill(open.map(unlinked), Math.max(INITIAL_BUCKETS, 1 << (32 - Math.clz32(open.length))));
    this.#latest = new Map(latest);
  }
}

function createBuckets(length: number): (OpenRequest | undefined)[] {
  return new Array<OpenRequest | undefined>(length).fill(undefined);
}

function unlinked({ node, from, request, startUs }: OpenRequest): OpenRequest {
  return { node, from, request, startUs, next: undefined };
}

function isSameCall(a: CallId, b: CallId): boolean {
  return a.session === b.session && a.id === b.id;
}
