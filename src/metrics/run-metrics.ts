import { assert, clone, createHistogram, DenseMap, recordValue, type Histogram } from "../base/index.ts";
import type { NodeId, Observer, RecordedEntry } from "../runtime/index.ts";
import { hasDefiniteResult } from "../history/index.ts";
import { countEntry, type CountsByKind } from "./operation-counts.ts";
import { markSuccess, recordEnd, recordStart, seriesOf, type RequestLog } from "./request-log.ts";

/**
 * Selects the operations invoked in `fromUs` ≤ t < `toUs` by the given clients, or by all clients if `clients` is
 * omitted.
 */
export interface TallyScope {
  readonly fromUs: number;
  readonly toUs: number;
  readonly clients?: ReadonlySet<NodeId>;
  /** Selects only the operations that call this endpoint. */
  readonly endpoint?: string | undefined;
}

/**
 * Operation and request counts for one time span and set of clients (`scope`). An operation belongs to the time span in
 * which it was invoked, even if it completed later.
 */
export interface Tally {
  readonly scope: TallyScope;
  readonly counts: CountsByKind;
  requests: RequestCounts;
}

/** Client requests by outcome. A request is one operation of the history, or an update with all its reads and compare-and-sets. */
interface RequestCounts {
  started: number;
  failed: number;
  /** The successes for which a fallback replaced part of the response. */
  degraded: number;
  /**
   * The latencies of the successful requests among those counted in `started`, µs. A request that is in `started` but
   * neither here nor in `failed` is still in flight.
   */
  readonly latency: Histogram;
  /**
   * The total time that successful requests spent in each part of the latency breakdown, such as queueing or backoff,
   * µs. Empty until a request has a breakdown.
   */
  readonly spentUs: number[];
  /**
   * The total latency of the successful requests that have no latency breakdown, µs. A client omits the breakdown if
   * the request had no other delay, such as queueing or backoff, than the call to the data store. This total and
   * `spentUs` together cover all successful requests.
   */
  storeOnlyUs: number;
  /** The number of requests that succeeded within the time span being counted, regardless of when they started. */
  completed: number;
  /**
   * The number of requests that ended, with any outcome, within the time span being counted, regardless of when they
   * started.
   */
  ended: number;
}

type Entry = Pick<
  RecordedEntry,
  "type" | "process" | "f" | "error" | "update" | "spent" | "endpoint" | "isDegraded" | "isSlow"
>;

/**
 * The operation name for read-modify-write requests in the request log. Each one is logged as a single request,
 * although it consists of reads and compare-and-sets.
 */
const UPDATE = "update";

/**
 * Whether the last history entry of a request reports success. A cas that found another value is a success as a
 * standalone request, but a failure as the last step of a read-modify-write update.
 */
export function isSuccess(entry: Pick<Entry, "type" | "error" | "update">): boolean {
  return entry.update === undefined ? hasDefiniteResult(entry) : entry.type === "ok";
}

interface RunMetricsCheckpoint {
  readonly tallies: readonly CountsByKind[];
  readonly requests: readonly RequestCounts[];
  readonly log: RequestLog;
  readonly updateStarts: Map<number, number>;
  readonly reads: DenseMap<number>;
  readonly updates: DenseMap<number>;
  readonly lastUpdateUs: number;
  readonly writers: Set<NodeId>;
}

/**
 * Computes metrics while a run executes, for runs that do not record a history of their operations. Memory use does not
 * grow with the number of completed operations. It keeps two kinds of data:
 * - Request totals per 100 ms (`log`), which show how the run develops over time.
 * - Exact counters (`tallies`) for each combination of time span and clients that the scenario's metrics ask for. These
 *   are needed because such a time span can start or end in the middle of a 100 ms bin.
 */
export class RunMetrics implements Observer {
  /** The tally of the whole run, followed by one for each scope. */
  readonly tallies: readonly Tally[];
  /** All requests over time. */
  log: RequestLog = new Map();
  /** The clients that have invoked an update. */
  writers = new Set<NodeId>();
  readonly #groups: readonly string[];
  /** Start time of each update in flight, µs, by `UpdateStep.id`. */
  #updateStarts = new Map<number, number>();
  /** Start time of each operation in flight, in microseconds, by process. */
  #reads = new DenseMap<number>();
  #updates = new DenseMap<number>();
  #lastUpdateUs = 0;
  /** Operations and requests that start after this time are not counted in `tallies`. */
  #lastStartUs = Infinity;

  /**
   * @param groups - The name of each node's client group, indexed by node ID. The request log is keyed by these names,
   *   and uses "" for a node without one.
   */
  constructor(scopes: readonly TallyScope[] = [], groups: readonly string[] = []) {
    this.#groups = groups;
    const all: readonly TallyScope[] = [{ fromUs: 0, toUs: Infinity }, ...scopes];
    this.tallies = all
      .filter((part, index) => all.findIndex((other) => isSameScope(part, other)) === index)
      .map((scope) => ({
        scope,
        counts: new Map(),
        requests: {
          started: 0,
          failed: 0,
          degraded: 0,
          latency: createHistogram(),
          spentUs: [],
          storeOnlyUs: 0,
          completed: 0,
          ended: 0,
        },
      }));
  }

  /**
   * Creates the `RunMetrics` for simulating a copy of this run past its end, so that requests in flight can finish. The
   * new object's tallies ignore operations and requests that start after `lastStartUs`. It starts empty, and the caller
   * then restores this run's checkpoint into it.
   */
  forRequestsUntil(lastStartUs: number): RunMetrics {
    const scopes = this.tallies.map(({ scope }) => scope);
    const metrics = new RunMetrics(scopes, this.#groups);
    metrics.#lastStartUs = lastStartUs;
    return metrics;
  }

  /**
   * Returns the counts for a time span and a set of clients, or undefined if that combination was not passed to the
   * constructor.
   */
  tallyOf(wanted: TallyScope): Tally | undefined {
    return this.tallies.find(({ scope }) => isSameScope(scope, wanted));
  }

  onEntry(timeUs: number, client: NodeId, entry: Entry): void {
    const { type, process, f } = entry;
    const inFlight = f === "read" ? this.#reads : this.#updates;
    let invokedUs = timeUs;
    if (type === "invoke") {
      inFlight.set(process, timeUs);
      if (f !== "read") this.writers.add(client);
    } else {
      const since = inFlight.get(process);
      assert(since !== undefined, "a process completed an operation that it did not invoke");
      invokedUs = since;
      inFlight.delete(process);
      if (f !== "read" && type !== "fail") this.#lastUpdateUs = timeUs;
    }
    const latencyUs = timeUs - invokedUs;
    // An indexed loop, because an iterator would cost as much as the counting itself.
    for (let index = 0; index < this.tallies.length; index++) {
      const { scope, counts } = this.tallies[index]!;
      if (invokedUs <= this.#lastStartUs && includes(scope, client, entry, invokedUs))
        countEntry(counts, entry, latencyUs);
    }
    const { update } = entry;
    if (update === undefined) this.#countRequest(timeUs, client, entry, invokedUs);
    else if (update.position === "first") {
      this.#updateStarts.set(update.id, timeUs);
      this.#countRequest(timeUs, client, entry, timeUs);
    } else if (update.position === "last") {
      this.#countRequest(timeUs, client, entry, this.#updateStarts.get(update.id)!);
      this.#updateStarts.delete(update.id);
    }
  }

  /** Counts the history entry that starts a request (its first invocation) or ends it (its last completion). */
  #countRequest(timeUs: number, client: NodeId, entry: Entry, startUs: number): void {
    const series = seriesOf(
      this.log,
      this.#groups[client] ?? "",
      entry.update === undefined ? entry.f : UPDATE,
    );
    const isStart = entry.type === "invoke";
    const hasSucceeded = isSuccess(entry);
    if (isStart) recordStart(series, startUs);
    else recordEnd(series, startUs, timeUs, hasSucceeded);
    if (entry.isSlow === true) markSuccess(series, "slow", timeUs);
    if (entry.isDegraded === true) markSuccess(series, "degraded", timeUs);
    if (startUs > this.#lastStartUs) return;
    for (let index = 0; index < this.tallies.length; index++) {
      const { scope, requests } = this.tallies[index]!;
      if (!isStart && includes(scope, client, entry, timeUs)) {
        requests.ended++;
        if (hasSucceeded) requests.completed++;
      }
      if (!includes(scope, client, entry, startUs)) continue;
      if (isStart) requests.started++;
      else if (hasSucceeded) countSuccess(requests, timeUs - startUs, entry);
      else requests.failed++;
    }
  }

  /**
   * The last time at which an operation that may have modified state was invoked or completed, in microseconds, or 0 if
   * there is none.
   */
  get lastUpdateUs(): number {
    let lastUs = this.#lastUpdateUs;
    for (const invokedUs of this.#updates.values()) lastUs = Math.max(lastUs, invokedUs);
    return lastUs;
  }

  checkpoint(): RunMetricsCheckpoint {
    return {
      tallies: this.tallies.map(({ counts }) => clone(counts)),
      requests: this.tallies.map(({ requests }) => clone(requests)),
      log: clone(this.log),
      updateStarts: new Map(this.#updateStarts),
      reads: clone(this.#reads),
      updates: clone(this.#updates),
      lastUpdateUs: this.#lastUpdateUs,
      writers: new Set(this.writers),
    };
  }

  /** Restores a checkpoint. The scopes must be the same as in the saved run. */
  restore(saved: unknown): void {
    const { tallies, requests, log, updateStarts, reads, updates, lastUpdateUs, writers } =
      saved as RunMetricsCheckpoint;
    assert(
      tallies.length === this.tallies.length,
      "a restored run must have the same metric scopes as its snapshot",
    );
    this.tallies.forEach((tally, index) => {
      const { counts } = tally;
      tally.requests = clone(requests[index]!);
      counts.clear();
      for (const [kind, one] of clone(tallies[index]!)) counts.set(kind, one);
    });
    this.log = clone(log);
    this.#updateStarts = new Map(updateStarts);
    this.#reads = clone(reads);
    this.#updates = clone(updates);
    this.#lastUpdateUs = lastUpdateUs;
    this.writers = new Set(writers);
  }
}

function countSuccess(requests: RequestCounts, latencyUs: number, { spent, isDegraded }: Entry): void {
  const { latency, spentUs } = requests;
  recordValue(latency, latencyUs);
  if (isDegraded === true) requests.degraded++;
  if (spent === undefined) requests.storeOnlyUs += latencyUs;
  else for (let part = 0; part < spent.length; part++) spentUs[part] = (spentUs[part] ?? 0) + spent[part]!;
}

function includes(scope: TallyScope, client: NodeId, entry: Entry, timeUs: number): boolean {
  const { fromUs, toUs, clients, endpoint } = scope;
  if (endpoint !== undefined && endpoint !== entry.endpoint) return false;
  return timeUs >= fromUs && timeUs < toUs && clients?.has(client) !== false;
}

function isSameScope(one: TallyScope, other: TallyScope): boolean {
  if (one.endpoint !== other.endpoint) return false;
  const [ours, theirs] = [one.clients, other.clients];
  if (one.fromUs !== other.fromUs || one.toUs !== other.toUs || ours?.size !== theirs?.size) return false;
  return ours === undefined || Array.from(ours).every((id) => theirs!.has(id));
}
