import { createAppendList, forkList, pushTo, type AppendList } from "../../base/index.ts";
import { EventKind, kindOf, PROCESSED } from "../event-kind.ts";
import { GaugeTracker, type SavedGauges, type TrackedGauge } from "./gauges.ts";
import type { Network } from "../network/network.ts";
import type { Node } from "../node/node.ts";
import type { ClientRequest, Message, NodeId, ReceiverTime } from "../program/program.ts";
import type { Measure } from "../program/program-view.ts";
import { groupReplicas, measureProgress, type ReplicaProgress } from "../program/replication-progress.ts";

/** The measures of all nodes at one time. */
export interface Sample {
  readonly timeUs: number;
  /** Indexed like `Samples.columns`. */
  readonly values: Float64Array;
  /** The values just before the events at exactly `timeUs`. Used for half-open time spans, which exclude their end. */
  readonly before: Float64Array;
  /** Events in the kernel's queue. This includes work that waits for a CPU, a disk or a link, which no program measures. */
  readonly pendingEvents: number;
  /** The resources that have at least `MIN_WAIT_US` of queued work. */
  readonly waits: readonly ResourceWait[];
  /** The number of requests that wait for the CPU of each node that has any. */
  readonly cpuQueues: ReadonlyMap<NodeId, number>;
  /** For each replicated store, the progress of its replicas. */
  readonly stores: readonly (readonly ReplicaProgress[])[];
  readonly offGrid: OffGridSample;
}

/**
 * An extra sample of the backlogs, taken at a varying offset between two regular samples. The offset varies so that a
 * periodic workload cannot cause aliasing.
 */
export interface OffGridSample {
  /** Indexed like `Samples.offGridColumns`. */
  readonly values: readonly number[];
  readonly cpuQueues: Sample["cpuQueues"];
  readonly stores: Sample["stores"];
}

/**
 * The time that a node's resource needs to finish its queued work. For the network, this is the node's busiest outgoing
 * link.
 */
export interface ResourceWait {
  readonly node: NodeId;
  readonly resource: "CPU" | "disk" | "network";
  readonly waitUs: number;
}

/** Shorter waits are not recorded, so that the samples of a healthy run stay small. */
const MIN_WAIT_US = 10_000;
const NO_WAITS: readonly ResourceWait[] = [];
const NO_CPU_QUEUES: Sample["cpuQueues"] = new Map();

/**
 * Selects the measures that a run samples: `all` samples every measure of every node, and `recovery` only those that
 * have a `Measure.role`.
 *
 * By default, a run samples all measures if it has services, and otherwise those with a role. Queues and streams always
 * sample all of theirs, because searches count their lost messages by time span.
 */
export type Sampling = "all" | "recovery";

/** Identifies the time series of one measure of one node. */
export interface SampleColumn {
  readonly node: NodeId;
  /**
   * The name of one of the program's measures, or of one that the cluster maintains for a replica:
   *
   * - `offered`, `offered-retries`: counters of the requests sent to it.
   * - `queued`: a gauge of all requests that wait in the program's own queue, for a pause to end, or for the CPU.
   * - `delayed`: a counter of the requests that found it paused or its CPU busy. Absent if the program measures
   *   `waited`.
   */
  readonly name: string;
}

/**
 * Periodic samples of the programs' measures, from which charts and service metrics are computed. A sample reflects all
 * events up to and including its time.
 *
 * Programs are polled when a sample is due. The interval is 100 ms for the first 10 minutes, 1 s until 100 minutes, 10
 * s until 1,000 minutes, and so on. The schedule does not depend on the length of the run, so a run that branches from
 * this one can share the samples.
 */
export class Samples {
  readonly columns: readonly SampleColumn[];
  /** The indexes of the columns with the role `backlog` or `in-flight`. */
  readonly offGridColumns: readonly number[];
  /** The replicas of each entry of `Sample.stores`. */
  readonly stores: readonly (readonly NodeId[])[];
  /** Undefined if no gauge is tracked. */
  readonly gauges: GaugeTracker | undefined;
  /** Time of the next sample, µs; Infinity in a run with neither measures nor clients. */
  nextUs: number;
  #taken: AppendList<Sample> = createAppendList();
  /** The next sample's `before` values, held while the events at that sample's time run. */
  #before: Float64Array | undefined;
  /** The extra backlog measurement before the next regular sample. Undefined until it is taken. */
  #offGrid: OffGridSample | undefined;
  /** When that measurement is due, µs. */
  #offGridUs: number;
  readonly #offGridReaders: readonly ((nowUs: number) => number)[];
  /** For each node, the indexes of its sampled measures. */
  readonly #sampled: readonly (readonly number[])[];
  /** The nodes whose offered load is sampled, after the programs' columns. */
  readonly #offered: readonly NodeId[];
  /** The nodes with a `queued` column, each with the column of its program's `queue-length` measure, if any. */
  readonly #queued: readonly { readonly id: NodeId; readonly waiting: number | undefined }[];
  /** The nodes with a `delayed` column. */
  readonly #delayed: readonly NodeId[];
  /** The buffer that backs the newest samples. `#rows` is the number of samples in it. */
  #page = NO_PAGE;
  #rows = ROWS_PER_PAGE;

  constructor(nodes: readonly Node[], sampling?: Sampling, tracked: readonly TrackedGauge[] = []) {
    const isMeasured = sampling === "all" || (sampling === undefined && hasServices(nodes));
    const columns: SampleColumn[] = [];
    const waitingColumns = new Map<NodeId, number>();
    this.#sampled = nodes.map(({ id: node, program, spec }) => {
      if (program.metrics?.measures === undefined) return NONE;
      const indexes: number[] = [];
      Object.entries(program.metrics.measures).forEach(([name, { role, canChange }], index) => {
        if (
          !isMeasured &&
          !program.forwarding?.isAsync &&
          (role === undefined || canChange?.(spec.options) === false)
        )
          return;
        indexes.push(index);
        if (name === "queue-length") waitingColumns.set(node, columns.length);
        columns.push({ node, name });
      });
      return indexes;
    });
    const replicas = nodes.filter(({ isReplica }) => isMeasured && isReplica);
    this.#offered = replicas
      .filter(({ program }) => program.metrics?.measures?.["arrived"] !== undefined)
      .map(({ id }) => id);
    for (const node of this.#offered)
      columns.push({ node, name: "offered" }, { node, name: "offered-retries" });
    this.#queued = replicas.map(({ id }) => ({ id, waiting: waitingColumns.get(id) }));
    for (const { id } of this.#queued) columns.push({ node: id, name: "queued" });
    this.#delayed = replicas
      .filter(({ program }) => program.metrics?.measures?.["waited"] === undefined)
      .map(({ id }) => id);
    for (const node of this.#delayed) columns.push({ node, name: "delayed" });
    this.columns = columns;
    const probes = (isMeasured ? tracked : []).flatMap((gauge) =>
      columns
        .filter(({ name }) => name === gauge.measure)
        .map(({ node, name }) => ({ ...gauge, node: nodes[node]!, read: gaugeReader(nodes[node]!, name) })),
    );
    this.gauges = probes.length === 0 ? undefined : new GaugeTracker(probes, nodes.length);
    this.offGridColumns = columns.flatMap(({ node, name }, column) => {
      const role = nodes[node]!.program.metrics?.measures?.[name]?.role;
      return role === "backlog" || role === "in-flight" ? column : [];
    });
    this.#offGridReaders = this.offGridColumns.map((at) =>
      gaugeReader(nodes[columns[at]!.node]!, columns[at]!.name),
    );
    this.stores = groupReplicas(nodes);
    this.nextUs = isMeasured || nodes.some(({ isReplica }) => !isReplica) ? FIRST_STEP_US : Infinity;
    this.#offGridUs = offGridTimeUs(this.nextUs);
  }

  /** The samples so far, in time order. */
  get taken(): AppendList<Sample> {
    return this.#taken;
  }

  /** The time up to which events may run before the nodes must be measured, µs, inclusive. */
  get horizonUs(): number {
    if (this.#offGrid === undefined) return this.#offGridUs;
    return this.#before === undefined ? this.nextUs - 1 : this.nextUs;
  }

  /** Whether `takeOffGrid` is the next measurement. */
  get needsOffGrid(): boolean {
    return this.#offGrid === undefined;
  }

  /** Measures the backlogs after the events at `horizonUs`. */
  takeOffGrid(nodes: readonly Node[]): void {
    this.#offGrid = {
      values: this.#offGridReaders.map((read) => read(this.#offGridUs)),
      cpuQueues: measureCpuQueues(nodes),
      stores: this.stores.map((ids) => measureProgress(nodes, ids)),
    };
  }

  /** Measures all nodes before the events at `nextUs`. Needed only if there are events at exactly that time. */
  takeBefore(nodes: readonly Node[]): void {
    this.gauges?.closeInterval(this.nextUs);
    this.#before = this.#measure(nodes);
  }

  /** Measures all nodes after the events at `nextUs`. */
  take(nodes: readonly Node[], pendingEvents: number, network: Network): void {
    if (this.#before === undefined) this.gauges?.closeInterval(this.nextUs);
    const values = this.#measure(nodes);
    const waits = measureWaits(nodes, network, this.nextUs);
    pushTo(this.#taken, {
      timeUs: this.nextUs,
      values,
      before: this.#before ?? values,
      pendingEvents,
      waits,
      cpuQueues: measureCpuQueues(nodes),
      stores: this.stores.map((ids) => measureProgress(nodes, ids)),
      offGrid: this.#offGrid!,
    });
    this.#before = this.#offGrid = undefined;
    this.nextUs += stepAt(this.nextUs);
    this.#offGridUs = offGridTimeUs(this.nextUs);
  }

  #measure(nodes: readonly Node[]): Float64Array {
    const values = this.#allocateRow();
    let at = 0;
    for (let id = 0; id < this.#sampled.length; id++) {
      const indexes = this.#sampled[id]!;
      if (indexes.length === 0) continue;
      const measured = measureNode(nodes[id]!, this.nextUs);
      for (let index = 0; index < indexes.length; index++) values[at++] = measured[indexes[index]!]!;
    }
    for (const id of this.#offered) {
      values[at++] = nodes[id]!.offered;
      values[at++] = nodes[id]!.offeredRetries;
    }
    for (const { id, waiting } of this.#queued) {
      const node = nodes[id]!;
      // A `queue-length` measure already includes the requests that a pause holds.
      values[at++] =
        (waiting === undefined ? (node.held?.count ?? 0) : values[waiting]!) + cpuQueueLength(node);
    }
    for (const id of this.#delayed) values[at++] = nodes[id]!.delayed;
    return values;
  }

  /**
   * Allocates a row for a sample from the current page. A separate buffer for each sample would cost more than polling
   * the programs.
   */
  #allocateRow(): Float64Array {
    const { length } = this.columns;
    if (this.#rows === ROWS_PER_PAGE) {
      this.#page = new ArrayBuffer(ROWS_PER_PAGE * length * Float64Array.BYTES_PER_ELEMENT);
      this.#rows = 0;
    }
    return new Float64Array(this.#page, this.#rows++ * length * Float64Array.BYTES_PER_ELEMENT, length);
  }

  /** Stops sampling, for a run whose samples will not be used. */
  stop(): void {
    this.nextUs = this.#offGridUs = Infinity;
  }

  checkpoint(): SavedSamples {
    return {
      taken: forkList(this.#taken),
      nextUs: this.nextUs,
      before: this.#before,
      offGrid: this.#offGrid,
      gauges: this.gauges?.checkpoint(),
    };
  }

  restore({ taken, nextUs, before, offGrid, gauges }: SavedSamples): void {
    this.gauges?.restore(gauges!);
    this.#before = before;
    this.#taken = forkList(taken);
    this.nextUs = nextUs;
    this.#offGrid = offGrid;
    this.#offGridUs = offGridTimeUs(nextUs);
  }
}

/** Returns the time of `Sample.offGrid` for a sample, µs. Multiples of the golden ratio spread the phases evenly over any few samples. */
function offGridTimeUs(sampleUs: number): number {
  if (sampleUs === Infinity) return Infinity;
  const stepUs = stepAt(sampleUs - 1);
  const phase = ((sampleUs / stepUs) * GOLDEN_RATIO) % 1;
  return sampleUs - 1 - Math.floor(phase * (stepUs - 1));
}

function measureCpuQueues(nodes: readonly Node[]): Sample["cpuQueues"] {
  const busy = nodes.filter((node) => cpuQueueLength(node) > 0);
  return busy.length === 0 ? NO_CPU_QUEUES : new Map(busy.map((node) => [node.id, cpuQueueLength(node)]));
}

function measureWaits(nodes: readonly Node[], network: Network, nowUs: number): readonly ResourceWait[] {
  const waits: ResourceWait[] = [];
  const minUs = nowUs + MIN_WAIT_US;
  for (const { id: node, busyUntilUs, disk } of nodes) {
    if (busyUntilUs >= minUs) waits.push({ node, resource: "CPU", waitUs: busyUntilUs - nowUs });
    if (disk.busyUntilUs >= minUs) waits.push({ node, resource: "disk", waitUs: disk.busyUntilUs - nowUs });
  }
  for (const [node, untilUs] of network.sendersBusyAt(minUs))
    waits.push({ node, resource: "network", waitUs: Math.ceil(untilUs - nowUs) });
  return waits.length === 0 ? NO_WAITS : waits;
}

/**
 * Returns a node's measures at `nowUs`, in the order of `Program.metrics.measures`. Counters cover all processes of the node,
 * so they never decrease. The gauges of a node that is down count only the work on its disk.
 */
export function measureNode(node: Node, nowUs: number): readonly number[] {
  const { program, state, pastTotals, accounting } = node;
  if (state === undefined && accounting === undefined)
    return pastTotals ?? Object.keys(program.metrics?.measures ?? {}).map(() => 0);
  const own =
    state === undefined ? program.metrics!.measureDown!(accounting, nowUs) : measureProcess(node, nowUs);
  const measured = pastTotals === undefined ? own : own.map((value, index) => value + pastTotals[index]!);
  if (node.held === undefined) return measured;
  const added = {
    requests: node.held.count,
    time: heldTimeUs(node, nowUs),
    arrivals: 0,
    retries: 0,
    none: 0,
  };
  return Object.values(program.metrics?.measures ?? {}).map(
    ({ whilePaused }, index) => measured[index]! + added[whilePaused ?? "none"],
  );
}

function measureProcess({ program, state, status, workClock }: Node, nowUs: number): readonly number[] {
  const values = program.metrics?.measure?.(state, nowUs) ?? [];
  if (status !== "paused" || !hasPausableCounters(program)) return values;
  const atPause = program.metrics!.measure(state, workClock.sinceUs);
  return Object.values(program.metrics!.measures).map(
    ({ stopsWhilePaused }, index) => (stopsWhilePaused ? atPause : values)[index]!,
  );
}

function hasPausableCounters({ metrics }: Node["program"]): boolean {
  return Object.values(metrics?.measures ?? {}).some(({ stopsWhilePaused }) => stopsWhilePaused);
}

/** Subtracts a pause that ends now from the counters with `stopsWhilePaused`. The node must still be paused. */
export function discountPause(node: Node, nowUs: number): void {
  if (node.state === undefined || !hasPausableCounters(node.program)) return;
  const [stopped, running] = [measureProcess(node, nowUs), node.program.metrics!.measure(node.state, nowUs)];
  addToTotals(node, ({ stopsWhilePaused }, index) =>
    stopsWhilePaused ? stopped[index]! - running[index]! : 0,
  );
}

/** Returns a function that reads one gauge of a node as a sample would, without computing its other measures. */
function gaugeReader(node: Node, name: string): (nowUs: number) => number {
  const measures = node.program.metrics?.measures ?? {};
  if (name === "queued") {
    const waiting =
      "queue-length" in measures ? gaugeReader(node, "queue-length") : () => node.held?.count ?? 0;
    return (nowUs) => waiting(nowUs) + cpuQueueLength(node);
  }
  const measure = measures[name]!;
  const index = Object.keys(measures).indexOf(name);
  return (nowUs) =>
    node.state === undefined || measure.of === undefined
      ? measureNode(node, nowUs)[index]!
      : measure.of(node.state, nowUs) + (measure.whilePaused === "requests" ? (node.held?.count ?? 0) : 0);
}

/**
 * Returns true for a heartbeat or a load balancer's health check, which concerns the receiving node and not its data.
 */
export function isProbe({ f }: ClientRequest): boolean {
  return f === "check" || f === "heartbeat";
}

/**
 * Returns true for a request that counts as load. Probes do not, because they continue after traffic has moved away
 * from a node. Neither do retransmissions, which add no work.
 */
export function isLoad(message: Message): message is ClientRequest {
  if (message.kind !== "Request") return false;
  const request = message as ClientRequest;
  return !isProbe(request) && request.isRetransmission !== true;
}

/**
 * Returns true for a retry, a hedge or a redelivery, by the caller or by an intermediate load balancer. Probes do not
 * count.
 */
export function isRetry(request: ClientRequest): boolean {
  const { attempt = 1, isResent } = request;
  return (attempt > 1 || isResent === true) && !isProbe(request);
}

/**
 * Counts a request at its receiver when it is sent, so that the offered load includes requests that a paused, crashed
 * or unreachable node never sees.
 */
export function countOffered(receiver: Node, message: Message): void {
  if (!isLoad(message)) return;
  receiver.offered++;
  if (isRetry(message)) receiver.offeredRetries++;
}

/** Updates `Node.cpuRequests` by `change` if the event is a request that has been queued for the CPU. */
export function countCpuRequest(node: Node, kind: number, payload: unknown, change: 1 | -1): void {
  if ((kind & PROCESSED) !== 0 && kindOf(kind) === EventKind.deliver && isLoad(payload as Message))
    node.cpuRequests += change;
}

/** Returns the number of requests that wait for the CPU. On a running node, the first one is assumed to be using it. */
function cpuQueueLength({ status, cpuRequests }: Node): number {
  return status === "paused" ? cpuRequests : Math.max(0, cpuRequests - 1);
}

/** Counts a message that finds its node paused or the CPU busy on arrival, if it is a request. */
export function countDelayed(node: Node, message: Message): void {
  if (isLoad(message)) node.delayed++;
}

/**
 * Returns a copy of a request or response with `waitUs` added to its `queuedUs` and `workUs` added to its `cpuUs`.
 * Other messages are returned unchanged.
 */
export function addReceiverTime(message: Message, waitUs: number, workUs: number): Message & ReceiverTime {
  if (message.kind !== "Request" && message.kind !== "Response") return message;
  const { queuedUs = 0, cpuUs = 0 } = message as ReceiverTime;
  return { ...message, queuedUs: queuedUs + waitUs, cpuUs: cpuUs + workUs };
}

/** Counts a message that starts to wait for a paused node, if it is a request. */
export function holdRequest(node: Node, message: Message, nowUs: number): void {
  if (!isLoad(message)) return;
  node.held = { count: (node.held?.count ?? 0) + 1, waitedUs: heldTimeUs(node, nowUs), sinceUs: nowUs };
  // A request that waits through several pauses counts as only one arrival.
  if (message.pausedUs !== undefined) return;
  const retries = isRetry(message) ? 1 : 0;
  addToTotals(node, ({ whilePaused }) =>
    whilePaused === "arrivals" ? 1 : whilePaused === "retries" ? retries : 0,
  );
}

/** Returns true for a request that `holdRequest` has counted. */
export function wasHeld(message: Message): boolean {
  return isLoad(message) && message.pausedUs !== undefined;
}

/**
 * Runs `deliver` for a request that was already counted as an arrival while the node was paused (see `holdRequest`).
 * The program counts it again, so that second count is subtracted.
 */
export function withoutRecounting(node: Node, nowUs: number, deliver: () => void): void {
  const before = measureNode(node, nowUs);
  deliver();
  const after = measureNode(node, nowUs);
  addToTotals(node, ({ whilePaused }, index) =>
    whilePaused === "arrivals" || whilePaused === "retries" ? before[index]! - after[index]! : 0,
  );
}

function addToTotals(node: Node, amountOf: (measure: Measure, index: number) => number): void {
  node.pastTotals = Object.values(node.program.metrics?.measures ?? {}).map(
    (measure, index) => (node.pastTotals?.[index] ?? 0) + amountOf(measure, index),
  );
}

/** Ends the wait of the held requests when a node resumes, and adds their waiting time to its counters. */
export function releaseRequests(node: Node, nowUs: number): void {
  if (node.held === undefined) return;
  const waitedUs = heldTimeUs(node, nowUs);
  node.held = undefined;
  addToTotals(node, ({ whilePaused }) => (whilePaused === "time" ? waitedUs : 0));
}

function heldTimeUs({ held }: Node, nowUs: number): number {
  return held === undefined ? 0 : held.waitedUs + held.count * (nowUs - held.sinceUs);
}

/** Saves the counters of a node that is about to lose its state. */
export function saveTotals(node: Node, nowUs: number): void {
  const measures = node.program.metrics?.measures;
  if (measures === undefined) return;
  const values = measureNode(node, nowUs);
  node.pastTotals = Object.values(measures).map(({ kind }, index) =>
    kind === "counter" ? values[index]! : 0,
  );
}

/**
 * Whether any replica reports load measures, as services, caches and queues do. Data stores do not count: they report
 * at most a backlog and the counters of an optional outbox.
 */
export function hasServices(nodes: readonly Node[]): boolean {
  return nodes.some(
    ({ isReplica, program }) =>
      isReplica &&
      Object.values(program.metrics?.measures ?? {}).some(
        ({ role, canChange }) => role === undefined && canChange === undefined,
      ),
  );
}

export interface SavedSamples {
  readonly taken: AppendList<Sample>;
  readonly nextUs: number;
  readonly before: Float64Array | undefined;
  readonly offGrid: OffGridSample | undefined;
  readonly gauges: SavedGauges | undefined;
}

const NONE: readonly number[] = [];
const NO_PAGE = new ArrayBuffer(0);
const GOLDEN_RATIO = 1.618033988749895;
const ROWS_PER_PAGE = 32;
const FIRST_STEP_US = 100_000;
const FIRST_SPAN_US = 600_000_000;

/** Returns the sampling interval at a given time, in microseconds. */
export function stepAt(timeUs: number): number {
  let stepUs = FIRST_STEP_US;
  for (let spanUs = FIRST_SPAN_US; timeUs >= spanUs; spanUs *= 10) stepUs *= 10;
  return stepUs;
}
