/**
 * Records the rate, errors and duration of requests for each endpoint (at the server) and each edge (at the caller).
 * The counts are kept outside the programs' state, so they survive crashes. Only subscriptions can affect a run.
 */
import {
  addHistogram,
  assert,
  clone,
  createHistogram,
  recordValue,
  type Histogram,
} from "../../base/index.ts";
import { operationName } from "../faults/fault.ts";
import type { NodeSpec } from "../node/node.ts";
import type { ClientRequest, NodeId } from "../program/program.ts";
import { ResourceRecorder, type CallWindow, type ResourcesCheckpoint } from "./resources.ts";

/** `degraded` is a success for which a fallback replaced part of the response. */
export type CallOutcome = "ok" | "degraded" | "error";

export interface CallCounts {
  errors: number;
  degraded: number;
  /** The attempts made for the calls, including retries, hedges and redirects. Always 0 for an endpoint. */
  attempts: number;
  /** The durations of the successes, including degraded ones, in microseconds. */
  readonly latency: Histogram;
}

/**
 * Counts for each window. For endpoints, the keys are the server's node and then the endpoint name, which is empty for
 * a server that has none. For edges, the keys are the caller's name and then the callee's name.
 */
type Table<Key> = Map<Key, Map<string, readonly CallCounts[]>>;

/** Counts the requests that a controller observes, since it last took them. */
export interface Subscription {
  readonly isServer: boolean;
  /** The servers or callers. Undefined for all. */
  readonly nodes: ReadonlySet<NodeId> | undefined;
  /** The endpoint for servers, and the edge for callers, as in `shop->stock`. Undefined for all. */
  readonly name: string | undefined;
  readonly counts: CallCounts;
  /** Whether `counts` lacks the requests of an unreachable node. */
  isPartial: boolean;
}

type Subscriptions = Map<NodeId, readonly Subscription[]>;

function copySubscriptions(all: Subscriptions): Subscriptions {
  return new Map(
    Array.from(all, ([node, own]) => [node, own.map((one) => ({ ...one, counts: clone(one.counts) }))]),
  );
}

export interface CallsCheckpoint {
  readonly subscriptions: Subscriptions;
  readonly endpoints: Table<NodeId>;
  readonly edges: Table<string>;
  readonly resources: ResourcesCheckpoint;
  readonly histogramCount: number;
}

/** The default names of the system and the client group in a scenario without `services`. */
export const UNNAMED = { replica: "cluster", client: "workload" } as const;

export class CallRecorder {
  endpoints: Table<NodeId> = new Map();
  edges: Table<string> = new Map();
  /** By the controller's node. */
  subscriptions: Subscriptions = new Map();
  /** Decides whether the reports of a node reach a controller. */
  network: { canExchange(one: NodeId, other: NodeId): boolean } | undefined;
  readonly resources: ResourceRecorder;
  /** The number of latency histograms in `endpoints` and `edges`. */
  histogramCount = 0;
  /** The whole run, followed by the windows that metrics request. A request belongs to the time at which it ends. */
  readonly #windows: readonly CallWindow[];
  readonly #nodes: readonly NodeSpec[];
  readonly #callers: readonly string[];
  /** Filled on demand, because most nodes of a large run are clients. */
  readonly #endpointOf: ((request: ClientRequest) => string)[] = [];

  constructor(nodes: readonly NodeSpec[], windows: readonly CallWindow[]) {
    this.#windows = [{ fromUs: 0, toUs: Infinity }, ...windows];
    this.resources = new ResourceRecorder(this.#windows);
    this.#nodes = nodes;
    this.#callers = nodes.map(({ group, kind }) => group ?? UNNAMED[kind]);
  }

  /** Returns the index of a window in the recorded counts. */
  indexOf({ fromUs, toUs }: CallWindow): number {
    const index = this.#windows.findIndex((one) => one.fromUs === fromUs && one.toUs === toUs);
    assert(index >= 0, "the time span of a metric must be requested before the run starts");
    return index;
  }

  onServed(
    nowUs: number,
    node: NodeId,
    request: ClientRequest,
    outcome: CallOutcome,
    durationUs: number,
  ): void {
    const endpoint = (this.#endpointOf[node] ??= endpointResolver(this.#nodes[node]!))(request);
    this.#count(this.#countsOf(this.endpoints, node, endpoint), nowUs, outcome, durationUs, 0);
    if (this.subscriptions.size > 0) this.#report(true, node, endpoint, outcome, durationUs);
  }

  onCall(
    nowUs: number,
    node: NodeId,
    callee: string,
    outcome: CallOutcome,
    durationUs: number,
    attempts: number,
  ): void {
    const counts = this.#countsOf(this.edges, this.#callers[node]!, callee);
    this.#count(counts, nowUs, outcome, durationUs, attempts);
    if (this.subscriptions.size > 0)
      this.#report(false, node, `${this.#callers[node]!}->${callee}`, outcome, durationUs);
  }

  #report(isServer: boolean, node: NodeId, name: string, outcome: CallOutcome, durationUs: number): void {
    for (const [controller, own] of this.subscriptions)
      for (const one of own)
        if (one.isServer === isServer && one.nodes?.has(node) !== false && (one.name ?? name) === name) {
          if (this.network!.canExchange(node, controller)) addCall(one.counts, outcome, durationUs, 0);
          else one.isPartial = true;
        }
  }

  #countsOf<Key>(table: Table<Key>, key: Key, name: string): readonly CallCounts[] {
    let row = table.get(key);
    if (row === undefined) table.set(key, (row = new Map()));
    let counts = row.get(name);
    if (counts === undefined) {
      row.set(name, (counts = this.#windows.map(() => sumCallCounts([]))));
      this.histogramCount += counts.length;
    }
    return counts;
  }

  #count(
    byWindow: readonly CallCounts[],
    nowUs: number,
    outcome: CallOutcome,
    durationUs: number,
    attempts: number,
  ): void {
    for (let index = 0; index < byWindow.length; index++) {
      if (index > 0 && (nowUs < this.#windows[index]!.fromUs || nowUs >= this.#windows[index]!.toUs))
        continue;
      addCall(byWindow[index]!, outcome, durationUs, attempts);
    }
  }

  checkpoint(): CallsCheckpoint {
    return {
      subscriptions: copySubscriptions(this.subscriptions),
      endpoints: clone(this.endpoints),
      edges: clone(this.edges),
      resources: this.resources.checkpoint(),
      histogramCount: this.histogramCount,
    };
  }

  /** Restores a checkpoint of a run with the same windows. */
  restore({ subscriptions, endpoints, edges, resources, histogramCount }: CallsCheckpoint): void {
    this.subscriptions = copySubscriptions(subscriptions);
    this.histogramCount = histogramCount;
    this.resources.restore(resources);
    this.endpoints = clone(endpoints);
    this.edges = clone(edges);
  }
}

function addCall(counts: CallCounts, outcome: CallOutcome, durationUs: number, attempts: number): void {
  counts.attempts += attempts;
  if (outcome === "error") counts.errors++;
  else recordValue(counts.latency, durationUs);
  if (outcome === "degraded") counts.degraded++;
}

/** Returns the name of a node's endpoint if it has exactly one. That endpoint serves requests that do not name it. */
export function soleEndpointOf({ program, options }: NodeSpec): string | undefined {
  const endpoints = program.server?.endpoints?.(options);
  return endpoints?.size === 1 ? endpoints.keys().next().value : undefined;
}

/** Returns a function that names the endpoint of a request at a node. A store's endpoints are its operations. */
function endpointResolver(spec: NodeSpec): (request: ClientRequest) => string {
  const { program, options } = spec;
  if (program.store !== undefined) return ({ f }) => operationName(f);
  if (program.server?.endpoints?.(options) === undefined) return () => "";
  const sole = soleEndpointOf(spec);
  return ({ endpoint, f }) => endpoint ?? sole ?? operationName(f);
}

export function sumCallCounts(parts: readonly CallCounts[]): CallCounts {
  const sum = { errors: 0, degraded: 0, attempts: 0, latency: createHistogram() };
  for (const { errors, degraded, attempts, latency } of parts) {
    sum.errors += errors;
    sum.degraded += degraded;
    sum.attempts += attempts;
    addHistogram(sum.latency, latency);
  }
  return sum;
}
