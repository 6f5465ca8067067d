/**
 * Matches each response with the request that it answers, for the server spans and the endpoint metrics of all
 * programs. It only observes messages, so it never affects a run.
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
}

export interface ServersCheckpoint {
  readonly open: ReadonlyMap<number, readonly OpenRequest[]>;
  readonly latest: ReadonlyMap<string, ClientRequest>;
}

const NONE: readonly OpenRequest[] = [];

export class ServerRecorder {
  /** The open requests in order of arrival, by `hashOf` their call. */
  #open = new Map<number, readonly OpenRequest[]>();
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

  onRequest(node: NodeId, from: NodeId, request: ClientRequest): void {
    if (isProbe(request) || this.#isDuplicate(node, request)) return;
    const hash = hashOf(request);
    const others = this.#open.get(hash);
    // A request that one replica forwards to another stays open at the first. A cache or load balancer also relays a
    // write under its caller's ID, but that write is a new request to another system.
    const isFromPeer = this.#nodes[from]!.group === this.#nodes[node]!.group;
    if (
      isFromPeer &&
      others?.some((open) => open.node === from && isSameCall(open.request, request)) === true
    )
      return;
    const startUs = this.#kernel.queue.nowUs - (request.queuedUs ?? 0) - (request.cpuUs ?? 0);
    const open = { node, from, request, startUs };
    this.#open.set(hash, others === undefined ? [open] : [...others, open]);
    this.#spans?.startServer(node, from, request, startUs);
  }

  /** Ends the request that a response answers. A response without an attempt number answers all attempts at its node. */
  onResponse(node: NodeId, to: NodeId, reply: ClientReply): void {
    const { attempt, outcome } = reply;
    const error = outcome === "redirect" ? "redirected" : reply.error;
    const isError = error !== undefined || outcome === "info";
    const counted = isError ? "error" : reply.isDegraded === true ? "degraded" : "ok";
    let forwarded: OpenRequest | undefined;
    let isAnswered = false;
    for (const open of this.#open.get(hashOf(reply)) ?? NONE) {
      if (open.from !== to || !isSameCall(open.request, reply)) continue;
      if (open.node !== node) {
        if (this.#nodes[open.node]!.group === this.#nodes[node]!.group) forwarded = open;
      } else if (attempt === undefined || attempt === open.request.attempt) {
        this.#end(open, counted, error, outcome);
        if (attempt !== undefined) return;
        isAnswered = true;
      }
    }
    // In some stores, one replica receives a request and another responds to it.
    if (!isAnswered && attempt === undefined && forwarded !== undefined)
      this.#end(forwarded, counted, error, outcome);
  }

  onCanceled(node: NodeId, request: ClientRequest): void {
    const canceled = this.#open
      .get(hashOf(request))
      ?.find(
        ({ node: at, request: one }) =>
          at === node &&
          isSameCall(one, request) &&
          one.attempt === request.attempt &&
          one.copy === request.copy,
      );
    if (canceled !== undefined) this.#end(canceled, "error", "canceled");
  }

  onCrash(node: NodeId): void {
    for (const requests of this.#open.values())
      for (const open of requests) if (open.node === node) this.#remove(open);
    this.#spans?.onCrash(node);
    this.#calls?.resources.onCrash(this.#kernel.queue.nowUs, node);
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

  #remove(open: OpenRequest): void {
    const hash = hashOf(open.request);
    const requests = this.#open.get(hash)!;
    if (requests.length === 1) this.#open.delete(hash);
    else
      this.#open.set(
        hash,
        requests.filter((one) => one !== open),
      );
  }

  checkpoint(): ServersCheckpoint {
    return { open: new Map(this.#open), latest: new Map(this.#latest) };
  }

  restore({ open, latest }: ServersCheckpoint): void {
    this.#open = new Map(open);
    this.#latest = new Map(latest);
  }
}

/** Returns a small integer, which is a much faster map key than a string. */
function hashOf({ session, id }: CallId): number {
  return (Math.imul(session, 0x9e3779b1) + id) & 0x3fffffff;
}

function isSameCall(a: CallId, b: CallId): boolean {
  return a.session === b.session && a.id === b.id;
}
