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
  /** The value of each sampled counter and gauge of each node, in the order of `Samples.columns`. */
  readonly values: Float64Array;
  /**
   * The same counters and gauges as in `values`, but read before any event at `timeUs` runs. Used for time spans that
   * exclude their end.
   */
  readonly before: Float64Array;
  /**
   * The number of events in the kernel's queue. It reveals backlogs that the nodes' own gauges miss, such as work that
   * waits for a CPU, a disk or a link.
   */
  readonly pendingEvents: number;
  /** The resources that have at least `MIN_WAIT_US` of queued work. */
  readonly waits: readonly ResourceWait[];
  /** The length of each node's queue of requests waiting for the CPU. Nodes with an empty queue are omitted. */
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
  /** The readings of the gauges of queued work and work in flight, in the order of `Samples.offGridColumns`. */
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
  /**
   * The node's counters `offered`, `offered-retries` and `delayed` (see `SampleColumn`). They give the load on a
   * saturated node even in a run that does not sample them.
   */
  readonly offered: number;
  readonly retries: number;
  readonly delayed: number;
}

/**
 * A sample records a node's CPU, disk or network link only if it has at least this much queued work. This keeps the
 * samples of a healthy run small.
 */
const MIN_WAIT_US = 10_000;
const NO_WAITS: readonly ResourceWait[] = [];
const NO_CPU_QUEUES: Sample["cpuQueues"] = new Map();

/**
 * Selects which of the nodes' counters and gauges a run samples:
 * - `all`: all of them. This is the default if the run has services.
 * - `recovery`: only the inputs of the recovery analysis, which are marked by `Measure.role`. This is the default
 *   otherwise.
 *
 * Queues and streams are sampled in full in both modes. Commands that search for a parameter value, such as `threshold`
 * and `optimize`, need to know how many messages these systems lost in a given time span.
 */
export type Sampling = "all" | "recovery";

/** Identifies the time series of one measure of one node. */
export interface SampleColumn {
  readonly node: NodeId;
  /**
   * The name of a counter or gauge. It is either declared by the node's program or one of these, which the simulator
   * maintains for each replica:
   *
   * - `offered`, `offered-retries`: counters of the requests sent to the replica, in a run with services.
   * - `queued`: a gauge of all waiting requests. It adds up the program's own queue, the CPU queue and the requests
   *   that are blocked by a pause.
   * - `delayed`: a counter of the requests that arrived while the replica was paused or its CPU was busy. This counter
   *   does not exist if the program has its own `waited` counter.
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
  /**
   * The indexes into `columns` of the gauges of queued work and work in flight. Sampling at a fixed interval could
   * always hit the same phase of a periodic workload, so these gauges are also read once at a varying time between
   * samples (see `OffGridSample`).
   */
  readonly offGridColumns: readonly number[];
  /** The node IDs of the replicas of each replicated store, in the same order as the stores in `Sample.stores`. */
  readonly stores: readonly (readonly NodeId[])[];
  /** Undefined if no gauge is tracked. */
  readonly gauges: GaugeTracker | undefined;
  /**
   * The time of the next sample, in microseconds, or Infinity if sampling is off. A run without clients takes samples
   * only in the sampling mode `all`.
   */
  nextUs: number;
  #taken: AppendList<Sample> = createAppendList();
  /**
   * The reading of all counters and gauges that was taken just before the events at `nextUs`. It is held here until
   * those events have finished and the sample is taken, and then becomes `Sample.before`.
   */
  #before: Float64Array | undefined;
  /**
   * The `OffGridSample` that will be attached to the next regular sample. It is an extra reading of queue lengths,
   * taken at a varying time to avoid aliasing with a periodic workload. Undefined from each regular sample until that
   * reading is taken.
   */
  #offGrid: OffGridSample | undefined;
  /**
   * The time of the next `OffGridSample`, in microseconds. That sample reads the backlogs at a varying time between two
   * regular samples, to avoid aliasing with a periodic workload.
   */
  #offGridUs: number;
  readonly #offGridReaders: readonly ((nowUs: number) => number)[];
  /** For each node, the indexes of its sampled measures. */
  readonly #sampled: readonly (readonly number[])[];
  /**
   * The nodes for which the offered load is sampled, as two counters: requests sent to the node, and retries among
   * them. In a sample's `values`, these counters follow the values that the programs report.
   */
  readonly #offered: readonly NodeId[];
  /**
   * The nodes for which the gauge `queued` is sampled. It counts all requests that wait at the node: in the program's
   * own queue, for a pause to end, or for the CPU.
   *
   * If the program has a `queue-length` gauge, `waiting` is that gauge's index in `Sample.values`.
   */
  readonly #queued: readonly { readonly id: NodeId; readonly waiting: number | undefined }[];
  /**
   * The nodes for which the counter `delayed` is sampled: the number of requests that arrived while the node was paused
   * or its CPU was busy.
   */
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
    this.#offered = hasServices(nodes) ? replicas.map(({ id }) => id) : [];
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

  /** The estimated memory use of the samples so far, in bytes. */
  get sizeBytes(): number {
    return this.#taken.length * this.#sampleBytes;
  }

  /** Returns the time of the first sample that does not fit into `bytes`, in microseconds, or Infinity if sampling is off. */
  timeToExceed(bytes: number): number {
    if (this.nextUs === Infinity) return Infinity;
    let [timeUs, left] = [0, Math.floor(bytes / this.#sampleBytes) + 1];
    for (let spanUs = FIRST_SPAN_US; left > 0; spanUs *= 10) {
      const stepUs = stepAt(timeUs);
      const count = Math.min(left, (spanUs - timeUs) / stepUs);
      timeUs += count * stepUs;
      left -= count;
      if (timeUs > Number.MAX_SAFE_INTEGER) return Infinity;
    }
    return timeUs;
  }

  get #sampleBytes(): number {
    return SAMPLE_BYTES + (this.columns.length + this.offGridColumns.length) * Float64Array.BYTES_PER_ELEMENT;
  }

  /**
   * The next time at which the nodes' counters or gauges must be read, in microseconds. The simulation may run all
   * events up to and including this time. It must then call `takeOffGrid`, `takeBefore` or `take`, whichever is due.
   */
  get horizonUs(): number {
    if (this.#offGrid === undefined) return this.#offGridUs;
    return this.#before === undefined ? this.nextUs - 1 : this.nextUs;
  }

  /**
   * Whether `takeOffGrid` is due next. It must be called once before each regular sample, to read the backlogs at a
   * varying time and so avoid aliasing with a periodic workload.
   */
  get needsOffGrid(): boolean {
    return this.#offGrid === undefined;
  }

  /**
   * Records the nodes' backlogs, CPU queues and replication progress at a varying time between two regular samples.
   * Regular samples alone could always hit the same phase of a periodic workload. Call this once per sampling interval,
   * after all events up to `horizonUs` have run.
   */
  takeOffGrid(nodes: readonly Node[]): void {
    this.#offGrid = {
      values: this.#offGridReaders.map((read) => read(this.#offGridUs)),
      cpuQueues: measureCpuQueues(nodes),
      stores: this.stores.map((ids) => measureProgress(nodes, ids)),
    };
  }

  /**
   * Reads the counters and gauges of all nodes for `Sample.before`. Call it when the next sample is due, before running
   * the events that are scheduled for exactly that time. If there are no such events, the call can be skipped.
   */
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
      // Compute `queued`: the requests in the program's queue, those that are blocked by a pause, and those that wait
      // for the CPU. The program's `queue-length` gauge, if it has one, already covers the first two.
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

/**
 * Returns the time, in microseconds, at which to take an extra reading of queue lengths (`OffGridSample`) before the
 * regular sample at `sampleUs`.
 *
 * The offset from the regular sample varies, to avoid aliasing with a periodic workload. It follows multiples of the
 * golden ratio, which spreads consecutive offsets evenly over the sampling interval.
 */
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
  for (const node of nodes) {
    if (node.busyUntilUs >= minUs) waits.push(waitOf(node, "CPU", node.busyUntilUs - nowUs));
    if (node.disk.busyUntilUs >= minUs) waits.push(waitOf(node, "disk", node.disk.busyUntilUs - nowUs));
  }
  for (const [id, untilUs] of network.sendersBusyAt(minUs))
    waits.push(waitOf(nodes[id]!, "network", Math.ceil(untilUs - nowUs)));
  return waits.length === 0 ? NO_WAITS : waits;
}

function waitOf(node: Node, resource: ResourceWait["resource"], waitUs: number): ResourceWait {
  const { id, offered, offeredRetries, delayed } = node;
  return { node: id, resource, waitUs, offered, retries: offeredRetries, delayed };
}

/**
 * Returns the values of a node's counters and gauges at `nowUs`, in the order of `Program.metrics.measures`. Counters
 * accumulate across restarts, so they never decrease. The gauges of a node that is down count only the work on its
 * disk.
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

/**
 * Some time counters, such as CPU time, must not grow while a node is paused (`Measure.stopsWhilePaused`). Subtracts
 * the amount by which they grew during the pause that ends now. The node must still be paused.
 */
export function discountPause(node: Node, nowUs: number): void {
  if (node.state === undefined || !hasPausableCounters(node.program)) return;
  const [stopped, running] = [measureProcess(node, nowUs), node.program.metrics!.measure(node.state, nowUs)];
  addToTotals(node, ({ stopsWhilePaused }, index) =>
    stopsWhilePaused ? stopped[index]! - running[index]! : 0,
  );
}

/**
 * Returns a function that reads the named gauge of a node. The function returns the value that a sample would record,
 * but avoids computing the node's other counters and gauges if it can.
 */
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
 * Adds a request to its receiver's offered load. This is called when the request is sent, so the offered load includes
 * requests that a paused, crashed or unreachable node never sees. A copy made by the network counts too.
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

/**
 * Returns the number of requests that wait for the CPU. On a running node, the first request is not counted, because it
 * is assumed to be using the CPU.
 */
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

/**
 * Called when a message starts to wait for a paused node. If the message is a request, adds it to the node's statistics
 * of waiting requests (`Node.held`) and to the node's counters of arrivals and retries.
 */
export function holdRequest(node: Node, message: Message, nowUs: number): void {
  if (!isLoad(message)) return;
  node.held = { count: (node.held?.count ?? 0) + 1, waitedUs: heldTimeUs(node, nowUs), sinceUs: nowUs };
  // Count each request's arrival only once. A request that has `pausedUs` set was already counted during an earlier
  // pause of this node.
  if (message.pausedUs !== undefined) return;
  const retries = isRetry(message) ? 1 : 0;
  addToTotals(node, ({ whilePaused }) =>
    whilePaused === "arrivals" ? 1 : whilePaused === "retries" ? retries : 0,
  );
}

/**
 * Returns true for a request that arrived while its receiver was paused, and so is already included in the receiver's
 * arrival counters.
 */
export function wasHeld(message: Message): boolean {
  return isLoad(message) && message.pausedUs !== undefined;
}

/**
 * Runs `deliver` for a request that arrived while the node was paused. `holdRequest` has already added the request to
 * the node's counters of arrivals and retries. The program increments these counters again on delivery, so that
 * increment is subtracted.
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

/**
 * Called when a node resumes. Sums the time that requests spent waiting during the pause, and adds the sum to the
 * node's counters of waiting time. Then clears `Node.held`.
 */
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
export function hasServices(nodes: readonly Pick<Node, "isReplica" | "program">[]): boolean {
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
/** The size of a sample without its values. */
const SAMPLE_BYTES = 400;
const FIRST_STEP_US = 100_000;
const FIRST_SPAN_US = 600_000_000;

/** Returns the sampling interval at a given time, in microseconds. */
export function stepAt(timeUs: number): number {
  let stepUs = FIRST_STEP_US;
  for (let spanUs = FIRST_SPAN_US; timeUs >= spanUs; spanUs *= 10) stepUs *= 10;
  return stepUs;
}
