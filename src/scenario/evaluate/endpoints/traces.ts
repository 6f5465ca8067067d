/** Indexes the spans of a run for the endpoint checks. */
import { addToGroup } from "../../../base/index.ts";
import type { Budget } from "../../../checkers/index.ts";
import type { Operation } from "../../../history/index.ts";
import type { Cluster, Span } from "../../../runtime/index.ts";
import { unshardedNameOf, dataReplicasOf, storesData } from "../../topology/stores.ts";
import type { CheckResult } from "../checks.ts";
import { findOperationsInFlight, type PendingWork } from "./in-flight.ts";

export type Outcome = Omit<CheckResult, "name">;

/** Unwinds a check whose budget is exhausted. */
export class CheckStopped extends Error {}

export class Traces {
  readonly cluster: Cluster;
  /** All spans in order of their start, so a parent precedes its children. */
  readonly spans: readonly Span[];
  readonly #operations: readonly Operation[];
  readonly #budget: Budget;
  readonly #byId = new Map<number, Span>();
  readonly #children = new Map<number, Span[]>();
  readonly #byName = new Map<string, Span[]>();
  /** The ID of the client operation that caused each span, by span ID. */
  readonly #operationIds = new Map<number, number | undefined>();
  readonly #stores = new Map<string, string>();
  #restarted: Cluster | undefined;
  #lostWrites: ReadonlySet<number> | undefined;
  #inFlight: ReadonlyMap<number | undefined, PendingWork> | undefined;

  constructor(cluster: Cluster, spans: readonly Span[], operations: readonly Operation[], budget: Budget) {
    this.cluster = cluster;
    this.spans = spans;
    this.#operations = operations;
    this.#budget = budget;
    for (const span of spans) {
      this.step();
      this.#byId.set(span.id, span);
      addToGroup(this.#children, span.parent, span);
      if (span.kind === "internal") addToGroup(this.#byName, span.name, span);
      const own = isInternal(span, "request")
        ? Number(span.attributes!["operation"])
        : span.request?.operationId;
      this.#operationIds.set(span.id, own ?? this.#operationIds.get(span.parent));
    }
  }

  /** Charges one step to the budget, and throws `CheckStopped` if it is exhausted. Lookups of spans charge their own steps. */
  step(): void {
    if (!this.#budget.spend(1)) throw new CheckStopped();
  }

  /** A copy of the cluster with its crashed nodes restarted, so that checks can see the data on their disks. */
  get restarted(): Cluster {
    return (this.#restarted ??= this.cluster.withAllRestarted());
  }

  /** Returns the internal spans of one type. */
  named(name: string): readonly Span[] {
    return this.#byName.get(name) ?? [];
  }

  parentOf({ parent }: Span): Span | undefined {
    return this.#byId.get(parent);
  }

  childrenOf({ id }: Span): readonly Span[] {
    this.step();
    return this.#children.get(id) ?? [];
  }

  /** Returns a span and its descendants, parents first. Does not descend into spans that match `isLeaf`. */
  subtreeOf(root: Span, isLeaf: (span: Span) => boolean = () => false): Span[] {
    const found = [root];
    for (const span of found)
      if (span === root || !isLeaf(span)) for (const child of this.childrenOf(span)) found.push(child);
    return found;
  }

  /** Returns the IDs of the spans that match, and of all their descendants. */
  within(matches: (span: Span) => boolean): ReadonlySet<number> {
    const ids = new Set<number>();
    for (const span of this.spans) if (ids.has(span.parent) || matches(span)) ids.add(span.id);
    return ids;
  }

  systemOf({ node }: Span): string {
    return this.cluster.nodes[node]!.spec.group ?? "cluster";
  }

  isAtStore({ node }: Span): boolean {
    return storesData([this.cluster.nodes[node]!]);
  }

  /** Returns whether a span is a request that a store received, or a write that a write-behind cache accepted in its place. */
  isStoreRequest(span: Span): boolean {
    return (
      span.kind === "server" &&
      (this.isAtStore(span) || this.childrenOf(span).some((one) => isInternal(one, "buffer")))
    );
  }

  /** Returns the store that holds a system's data, which may be the system itself. */
  storeBehind(system: string): string {
    if (!this.#stores.has(system))
      this.#stores.set(system, unshardedNameOf(dataReplicasOf(system, this.cluster)[0]!));
    return this.#stores.get(system)!;
  }

  /** Returns the name of the resource that a span waits for or holds. A lease's name uses its store, never a proxy. */
  resourceOf({ attributes, node }: Span): string {
    const { resource, system } = attributes!;
    return system === undefined
      ? `${resource} of ${this.cluster.nameOf(node)}`
      : `${resource} in ${this.storeBehind(String(system))}`;
  }

  isAtBroker({ node }: Span): boolean {
    return this.cluster.nodes[node]!.program.forwarding?.isAsync === true;
  }

  operationOf({ id }: Span): number | undefined {
    this.step();
    return this.#operationIds.get(id);
  }

  /** Returns whether the operation that caused a span can still have effects. */
  isInFlight(span: Span): boolean {
    return this.#pendingWorkOf(span) !== undefined;
  }

  /** Returns whether a span or one of its descendants can still have effects. */
  hasWorkInFlight(span: Span): boolean {
    const work = this.#pendingWorkOf(span);
    return (
      work !== undefined &&
      this.subtreeOf(span).some(
        ({ id, node }) => work.spans.has(id) || work.systems.has(this.cluster.nodes[node]!.spec.group),
      )
    );
  }

  #pendingWorkOf(span: Span): PendingWork | undefined {
    this.#inFlight ??= findOperationsInFlight(this.cluster, this.restarted, this.spans, this.#operationIds);
    return this.#inFlight.get(this.operationOf(span));
  }

  /**
   * Returns whether the write of an `update` step was applied, or undefined if that is unknown. Uses the store's
   * response, even if the response never reached the service. A write that has yet to reach the store is not applied.
   */
  isApplied(write: Span): boolean | undefined {
    const atStore = this.atStore(write);
    if (atStore.some(({ end }) => end?.outcome === "ok")) return true;
    if (write.end !== undefined && (write.end.error === undefined || write.end.error === "not-applied"))
      return write.end.error === undefined;
    return atStore.every(({ end }) => end?.outcome === "fail") ? false : undefined;
  }

  /** Returns whether a write-behind cache accepted a write, and then crashed before flushing the key. */
  isLostInCache(request: Span): boolean {
    if (this.#lostWrites === undefined) {
      const lost = new Set<number>();
      const isNextLost = new Map<string, boolean>();
      for (const buffer of this.named("buffer").toReversed()) {
        const entry = `${buffer.node} ${buffer.attributes!["key"]}`;
        const isFlushed = this.subtreeOf(buffer).some(({ end }) => end?.outcome === "ok");
        const isLost = !isFlushed && (buffer.end?.error === "crashed" || isNextLost.get(entry) === true);
        isNextLost.set(entry, isLost);
        if (isLost) lost.add(buffer.parent);
      }
      this.#lostWrites = lost;
    }
    return this.#lostWrites.has(request.id);
  }

  /** Returns the outermost descendants of a span for which `isStoreRequest` holds. */
  atStore(span: Span): Span[] {
    const isStoreRequest = (one: Span): boolean => this.isStoreRequest(one);
    return this.subtreeOf(span, isStoreRequest).filter(isStoreRequest);
  }

  /** Returns a violation. Its witness consists of the client operations that caused `spans`. */
  violation(why: string, event: number | undefined, spans: readonly Span[]): Outcome {
    const entries = spans
      .flatMap((span) => this.#operations[this.operationOf(span) ?? -1] ?? [])
      .flatMap(({ invokeEntry, completeEntry }) => [invokeEntry, completeEntry]);
    const witness = Array.from(new Set(entries.filter((entry) => entry >= 0))).sort((a, b) => a - b);
    return {
      verdict: "invalid",
      why,
      ...(event !== undefined && { event }),
      ...(witness.length > 0 && { witness }),
    };
  }

  /** Returns the starts and ends of all spans in the order in which they happened. */
  timeline(): Boundary[] {
    const boundaries: Boundary[] = [];
    for (const span of this.spans) {
      this.step();
      const { startOrder, startEvent, end } = span;
      boundaries.push({ span, isStart: true, order: startOrder, event: startEvent });
      if (end !== undefined) boundaries.push({ span, isStart: false, order: end.order, event: end.event });
    }
    return boundaries.sort((a, b) => a.order - b.order);
  }
}

/** The start or end of a span. */
export interface Boundary {
  readonly span: Span;
  readonly isStart: boolean;
  readonly order: number;
  readonly event: number;
}

export function endOrderOf({ end }: Span): number {
  return end?.order ?? Infinity;
}

export function hasSucceeded({ end }: Span): boolean {
  return end !== undefined && end.error === undefined;
}

export function isInternal({ kind, name }: Span, ...names: string[]): boolean {
  return kind === "internal" && names.includes(name);
}
