/** Records OpenTelemetry-style spans for distributed traces. Recording never affects a run. */
import { createAppendList, forkList, pushTo, valuesOf, type AppendList } from "../../base/index.ts";
import type { Kernel } from "../../kernel/index.ts";
import { operationName } from "../faults/fault.ts";
import type { ClientReply, ClientRequest, NodeId } from "../program/program.ts";

/** A placeholder span ID. Used as the parent of a root span, and for all spans if recording is disabled. */
export const NO_SPAN = 0;

export type SpanAttributes = Readonly<Record<string, string | number>>;

/** The fields of a span that its creator sets. */
export interface SpanStart {
  /**
   * - `client`: one attempt of a call, from its send until its response, timeout or cancellation.
   * - `server`: a request at the node that receives it, from its arrival until its response.
   * - `internal`: anything else, such as a client's whole request or a step of an endpoint.
   */
  readonly kind: "client" | "server" | "internal";
  /**
   * For a client or server span, the endpoint name or, without one, the operation name. For an internal span, the span
   * type, such as `lock`.
   */
  readonly name: string;
  readonly parent: number;
  /** For a client span, the node that receives the request. For a server span, the node that sent it. */
  readonly peer?: NodeId;
  readonly attributes?: SpanAttributes;
}

export interface Span extends SpanStart {
  readonly id: number;
  readonly node: NodeId;
  readonly startUs: number;
  /** A sequence number that orders span starts and ends with the same timestamp. */
  readonly startOrder: number;
  /** The index of the event during which the span was recorded. */
  readonly startEvent: number;
  /** The request of a server span. */
  readonly request?: ClientRequest;
  /** Undefined while the span is open. */
  readonly end?: SpanEnd;
}

export interface SpanEnd {
  readonly timeUs: number;
  readonly order: number;
  readonly event: number;
  /** The outcome in the response that ended a server span. Undefined if the span ended without a response. */
  readonly outcome: ClientReply["outcome"] | undefined;
  /** An error code, or `crashed` if the span's node crashed. Undefined for a success. */
  readonly error: string | undefined;
}

export interface SpansCheckpoint {
  readonly ended: AppendList<Span>;
  readonly open: ReadonlyMap<number, Span>;
  readonly order: number;
}

/**
 * The increment between span IDs. The two IDs after a client span are reserved for its server spans, because the
 * network can deliver a request twice.
 */
const ID_STEP = 3;

/**
 * Returns the ID of a request's server span. That span is the parent of all work that the server does for the request.
 */
export function serverSpanOf({ span, copy = 1 }: ClientRequest): number {
  return span === undefined ? NO_SPAN : span + copy;
}

/** Programs start and end client and internal spans. The simulator records the server spans of all programs. */
export class SpanRecorder {
  #ended: AppendList<Span> = createAppendList();
  #open = new Map<number, Span>();
  #order = 0;
  readonly #kernel: Kernel;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  get count(): number {
    return this.#ended.length + this.#open.size;
  }

  /** Returns all spans so far, in order of their start. */
  all(): Span[] {
    return [...valuesOf(this.#ended), ...this.#open.values()].sort((a, b) => a.startOrder - b.startOrder);
  }

  /** Starts a span and returns its ID. */
  start(node: NodeId, fields: SpanStart): number {
    const id = ID_STEP * ++this.#order;
    this.#open.set(id, {
      ...fields,
      id,
      node,
      startUs: this.#kernel.queue.nowUs,
      startOrder: this.#order,
      startEvent: this.#kernel.current,
    });
    return id;
  }

  /** Ends a span. Does nothing if it has already ended. */
  end(id: number, error?: string, outcome?: ClientReply["outcome"]): void {
    const span = this.#open.get(id);
    if (span === undefined) return;
    this.#open.delete(id);
    pushTo(this.#ended, {
      ...span,
      end: {
        timeUs: this.#kernel.queue.nowUs,
        order: ++this.#order,
        event: this.#kernel.current,
        outcome,
        error,
      },
    });
  }

  /** Starts the server span of a request that is being delivered. The span includes the request's wait at the node. */
  startServer(node: NodeId, from: NodeId, request: ClientRequest, startUs: number): void {
    const { span: parent, endpoint, f } = request;
    if (parent === undefined) return;
    const id = serverSpanOf(request);
    const name = endpoint ?? operationName(f);
    this.#open.set(id, {
      kind: "server",
      name,
      parent,
      peer: from,
      id,
      node,
      startUs,
      startOrder: ++this.#order,
      startEvent: this.#kernel.current,
      request,
    });
  }

  onCrash(node: NodeId): void {
    for (const span of this.#open.values()) if (span.node === node) this.end(span.id, "crashed");
  }

  checkpoint(): SpansCheckpoint {
    return {
      ended: forkList(this.#ended),
      open: new Map(this.#open),
      order: this.#order,
    };
  }

  restore({ ended, open, order }: SpansCheckpoint): void {
    this.#ended = forkList(ended);
    this.#open = new Map(open);
    this.#order = order;
  }
}
