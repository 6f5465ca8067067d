import {
  createAppendList,
  forkList,
  GOLDEN_FRACTION,
  pushTo,
  withFields,
  type AppendList,
} from "../../base/index.ts";
import { EventKind, kindOf, PROCESSED } from "../event-kind.ts";
import { GaugeTracker, type SavedGauges, type TrackedGauge } from "./gauges.ts";
import { SeriesTable, type NodeRange, type SavedSeries } from "./series-table.ts";
import type { Network } from "../network/network.ts";
import type { ConnectionQueue, Transport } from "../network/transport.ts";
import { diskBacklogUs, diskBusyUntilUs } from "../node/disk.ts";
import type { Node } from "../node/node.ts";
import type { ClientRequest, ClientResponse, Message, NodeId, ReceiverTime } from "../program/program.ts";
import type { Measure } from "../program/program-view.ts";
import { groupReplicas, measureProgress, type ReplicaProgress } from "../program/replication-progress.ts";

/** The measures of all nodes at one time. */
export interface Sample {
  readonly timeUs: number;
  /**
   * The value of each sampled counter and gauge of each node, in the order of `Samples.columns`. The row is computed on
   * first use. To read a column in many samples, use `Samples.sumOf`, which is much cheaper for a large fleet.
   */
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
  readonly connectionQueues: readonly ConnectionQueue[];
  /** For each replicated store, the progress of its replicas. */
  readonly stores: readonly (readonly ReplicaProgress[])[];
  readonly offGrid: OffGridSample;
}

/**
 * An extra sample of the backlogs, taken at a varying offset between two regular samples. The offset varies so that a
 * periodic workload cannot cause aliasing. `Samples.offGridSumOf` reads its gauges.
 */
export interface OffGridSample {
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
const NO_CONNECTION_QUEUES: readonly ConnectionQueue[] = [];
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
   * - `no-replica`: a counter of the attempts that found no ready replica. A system's first node counts all of them.
   * - `queued`: a gauge of all waiting requests. It adds up the program's own queue, the CPU queue and the requests
   *   that are blocked by a pause.
   * - `delayed`: a counter of the requests that arrived while the replica was paused or its CPU was busy. This counter
   *   does not exist if the program has its own `waited` counter.
   * - The `Device.measures` of its disk.
   */
  readonly name: string;
  /**
   * Set if the column holds the total of a fleet (see `ClusterSpec.summedFleets`): the index of that fleet. `node` is
   * then its first member. The members' own columns are 0 except while they are paused, so the sum of all columns of a
   * system is always its total.
   */
  readonly fleet?: number;
}

/**
 * Periodic samples of the programs' measures, from which charts and service metrics are computed. A sample reflects all
 * events up to and including its time.
 *
 * Programs are polled when a sample is due. The interval is 100 ms for the first 10 minutes, 1 s until 100 minutes, 10
 * s until 1,000 minutes, and so on. The schedule does not depend on the length of the run, so a run that branches from
 * this one can share the samples.
 *
 * The cost follows the work, not the number of nodes. A node whose measures are predictable (see `isSteady`) is not
 * polled again until its next event, and only changes are stored.
 */
export class Samples {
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
  /** Whether the nodes have been polled for `Sample.before` of the next sample. */
  #hasBefore = false;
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
  /** What is sampled, by node ID. */
  readonly #plans: readonly SamplingPlan[];
  /** The index of each node's fleet, or -1 if the node is sampled individually. */
  readonly #fleetOf: Int32Array;
  readonly #fleets: readonly NodeRange[];
  #columns: readonly SampleColumn[] | undefined;
  readonly #series: SeriesTable;
  /** The off-grid readings, stored under the time of the regular sample that follows them. */
  readonly #offGridSeries: SeriesTable;
  /** For each node, the polls that it still needs, as a mask of `POLL` bits. */
  readonly #due: Uint8Array;
  /** The nodes that have any bit set in `#due`, in no particular order. */
  #active: NodeId[] = [];
  /** The buffer that is passed to `SeriesTable.record`. */
  readonly #fields: Float64Array;
  /** The estimated memory use of `#taken`, in bytes. */
  #takenBytes = 0;

  constructor(
    nodes: readonly Node[],
    sampling?: Sampling,
    tracked: readonly TrackedGauge[] = [],
    fleets: readonly NodeRange[] = [],
  ) {
    const isService = hasServices(nodes);
    const isMeasured = sampling === "all" || (sampling === undefined && isService);
    let plan: SamplingPlan;
    this.#plans = nodes.map((node, id) => {
      const previous = nodes[id - 1]?.spec;
      const { program, options, kind } = node.spec;
      const isSame =
        previous?.program === program &&
        previous.options === options &&
        previous.kind === kind &&
        nodes[id - 1]!.device === node.device;
      return isSame ? plan : (plan = planSampling(node, isMeasured, isService));
    });
    this.#fleets = fleets;
    this.#fleetOf = new Int32Array(nodes.length).fill(-1);
    fleets.forEach(({ first, count }, fleet) => this.#fleetOf.fill(fleet, first, first + count));
    this.#series = new SeriesTable(
      this.#plans.map(({ names }) => names.length),
      fleets,
    );
    this.#offGridSeries = new SeriesTable(
      this.#plans.map(({ offGrid }) => offGrid.length),
      fleets,
    );
    this.#fields = new Float64Array(
      2 * this.#plans.reduce((max, { names }) => Math.max(max, names.length), 0),
    );
    this.#due = new Uint8Array(nodes.length);
    for (const { id } of nodes) this.markChanged(id);
    const probes = (isMeasured ? tracked : []).flatMap((gauge) =>
      nodes
        .filter(({ id }) => this.#plans[id]!.names.includes(gauge.measure))
        .map((node) => {
          const read = gaugeReader(node.program, gauge.measure);
          return { ...gauge, node, read: (nowUs: number) => read(node, nowUs) };
        }),
    );
    this.gauges = probes.length === 0 ? undefined : new GaugeTracker(probes, nodes.length);
    this.stores = groupReplicas(nodes);
    this.nextUs = isMeasured || nodes.some(({ isReplica }) => !isReplica) ? FIRST_STEP_US : Infinity;
    this.#offGridUs = offGridTimeUs(this.nextUs);
  }

  /** The number of columns. */
  get width(): number {
    return this.#series.width;
  }

  /** The columns of each node are consecutive. The list is large in a large fleet, so it is created on first use. */
  get columns(): readonly SampleColumn[] {
    return (this.#columns ??= Array.from({ length: this.width }, (_, column) => this.#columnAt(column)));
  }

  /** Like `columns.forEach`, but visits only the columns of some nodes and does not create the list. */
  forEachColumn(nodes: ReadonlySet<NodeId>, visit: (column: SampleColumn, index: number) => void): void {
    this.#plans.forEach(({ names }, node) => {
      if (nodes.has(node))
        names.forEach((name, at) => visit({ node, name }, this.#series.firstColumn(node) + at));
    });
    this.#fleets.forEach(({ first: node }, fleet) => {
      if (!nodes.has(node)) return;
      const start = this.#series.firstColumn(node, fleet);
      this.#plans[node]!.names.forEach((name, at) => visit({ node, name, fleet }, start + at));
    });
  }

  #columnAt(column: number): SampleColumn {
    const row = this.#series.rowOf(column);
    const fleet = row - this.#plans.length;
    const node = fleet < 0 ? row : this.#fleets[fleet]!.first;
    const name = this.#plans[node]!.names[column - this.#series.firstColumn(row)]!;
    return fleet < 0 ? { node, name } : { node, name, fleet };
  }

  /** The samples so far, in time order. */
  get taken(): AppendList<Sample> {
    return this.#taken;
  }

  /** Returns the indexes of the `columns` with the given node and name. There are none if the measure is not sampled. */
  columnsOf(node: NodeId, name: string): number[] {
    const at = this.#plans[node]!.names.indexOf(name);
    if (at < 0) return [];
    const [own, fleet] = [this.#series.firstColumn(node) + at, this.#fleetOf[node]!];
    const isFirst = fleet >= 0 && this.#fleetOf[node - 1] !== fleet;
    return isFirst ? [own, this.#series.firstColumn(node, fleet) + at] : [own];
  }

  /** Returns the sum of some columns in each of `samples`, which must be in time order. */
  sumOf(columns: readonly number[], samples: readonly Sample[]): number[] {
    const sums = samples.map(() => 0);
    this.#series.addTo(sums, columns, samples);
    return sums;
  }

  /** Like `sumOf`, but for the off-grid readings. The columns must have the role `backlog` or `in-flight`. */
  offGridSumOf(columns: readonly number[], samples: readonly Sample[]): number[] {
    const own = columns.map((column) => {
      const { node, name, fleet } = this.#columnAt(column);
      const at = this.#plans[node]!.offGrid.findIndex((gauge) => gauge.name === name);
      return this.#offGridSeries.firstColumn(node, fleet) + at;
    });
    const sums = samples.map(() => 0);
    this.#offGridSeries.addTo(sums, own, samples);
    return sums;
  }

  /** Writes `Sample.values` to the start of `row`, which must contain zeros, without keeping a copy. */
  readRow(row: Float64Array, { timeUs }: Sample): void {
    this.#series.readRow(row, timeUs, true);
  }

  /** The estimated memory use of the samples so far, in bytes. */
  get sizeBytes(): number {
    const seriesBytes = this.#series.sizeBytes + this.#offGridSeries.sizeBytes;
    return this.#takenBytes + seriesBytes + (this.gauges?.sizeBytes ?? 0);
  }

  /** Must be called whenever a node's state or counters may change, so that the next sample polls it. */
  markChanged(node: NodeId): void {
    if (this.#due[node] === 0) this.#active.push(node);
    this.#due[node] = POLL.regular | POLL.offGrid;
  }

  /** Must be called before the current event changes a node's state. */
  beforeChange(node: NodeId, nowUs: number): void {
    this.gauges?.beforeChange(node, nowUs);
    this.markChanged(node);
  }

  /**
   * The next time at which the nodes' counters or gauges must be read, in microseconds. The simulation may run all
   * events up to and including this time. It must then call `takeOffGrid`, `takeBefore` or `take`, whichever is due.
   */
  get horizonUs(): number {
    if (this.#offGrid === undefined) return this.#offGridUs;
    return this.#hasBefore ? this.nextUs : this.nextUs - 1;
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
    const fields = this.#fields;
    for (const id of this.#active) {
      const { offGrid } = this.#plans[id]!;
      if (offGrid.length > 0 && !nodes[id]!.isUnused) {
        for (let at = 0; at < offGrid.length; at++) {
          fields[at] = offGrid[at]!.read(nodes[id]!, this.#offGridUs);
          fields[offGrid.length + at] = 0;
        }
        this.#record(this.#offGridSeries, nodes[id]!, false);
      }
      if (isSteady(nodes[id]!, this.#offGridUs)) this.#due[id]! &= ~POLL.offGrid;
    }
    this.#offGridSeries.recordFleets(this.nextUs, false);
    this.#dropSettled();
    this.#offGrid = {
      cpuQueues: measureCpuQueues(nodes, this.#active),
      stores: this.stores.map((ids) => measureProgress(nodes, ids)),
    };
  }

  /**
   * Reads the counters and gauges of all nodes for `Sample.before`. Call it when the next sample is due, before running
   * the events that are scheduled for exactly that time. If there are no such events, the call can be skipped.
   */
  takeBefore(nodes: readonly Node[]): void {
    this.gauges?.closeInterval(this.nextUs, this.#active);
    this.#poll(nodes);
    this.#hasBefore = true;
  }

  /** Measures the nodes after the events at `nextUs`. */
  take(nodes: readonly Node[], pendingEvents: number, network: Network, transport?: Transport): void {
    const timeUs = this.nextUs;
    if (!this.#hasBefore) this.gauges?.closeInterval(timeUs, this.#active);
    this.#poll(nodes);
    const sample = new StoredSample(this.#series, {
      timeUs,
      pendingEvents,
      waits: measureWaits(nodes, this.#active, network, timeUs),
      cpuQueues: measureCpuQueues(nodes, this.#active),
      connectionQueues: transport?.queues() ?? NO_CONNECTION_QUEUES,
      stores: this.stores.map((ids) => measureProgress(nodes, ids)),
      offGrid: this.#offGrid!,
    });
    pushTo(this.#taken, sample);
    this.#takenBytes += sampleBytes(sample);
    for (const id of this.#active)
      if (isSteady(nodes[id]!, timeUs) && this.gauges?.isSilent(id) !== false)
        this.#due[id]! &= ~POLL.regular;
    this.#dropSettled();
    this.#hasBefore = false;
    this.#offGrid = undefined;
    this.nextUs += stepAt(timeUs);
    this.#offGridUs = offGridTimeUs(this.nextUs);
  }

  #poll(nodes: readonly Node[]): void {
    for (const id of this.#active) {
      const plan = this.#plans[id]!;
      if (plan.names.length === 0 || nodes[id]!.isUnused) continue;
      readFields(nodes[id]!, plan, this.nextUs, this.#fields);
      this.#record(this.#series, nodes[id]!, this.#hasBefore);
    }
    this.#series.recordFleets(this.nextUs, this.#hasBefore);
  }

  /** Stores `#fields`. The recovery analysis examines a paused node individually, even if it belongs to a fleet. */
  #record(series: SeriesTable, { id, status }: Node, isAfterEvents: boolean): void {
    const fleet = this.#fleetOf[id]!;
    if (fleet < 0) series.record(id, this.nextUs, isAfterEvents, this.#fields);
    else series.recordInFleet(fleet, id, this.nextUs, isAfterEvents, this.#fields, status === "paused");
  }

  #dropSettled(): void {
    this.#active = this.#active.filter((id) => this.#due[id] !== 0);
  }

  /** Packs the samples to save memory, including those that earlier checkpoints of the run share. */
  pack(checkpoints: readonly SavedSamples[]): void {
    this.#series.pack(checkpoints.map(({ series }) => series));
    this.#offGridSeries.pack(checkpoints.map(({ offGridSeries }) => offGridSeries));
  }

  /** Stops sampling, for a run whose samples will not be used. */
  stop(): void {
    this.nextUs = this.#offGridUs = Infinity;
  }

  checkpoint(): SavedSamples {
    return {
      taken: forkList(this.#taken),
      nextUs: this.nextUs,
      takenBytes: this.#takenBytes,
      series: this.#series.checkpoint(),
      offGridSeries: this.#offGridSeries.checkpoint(),
      hasBefore: this.#hasBefore,
      offGrid: this.#offGrid,
      gauges: this.gauges?.checkpoint(),
    };
  }

  /** Continues from a checkpoint. No sample may have been taken yet. */
  restore(saved: SavedSamples): void {
    this.gauges?.restore(saved.gauges!);
    this.#taken = forkList(saved.taken);
    this.#takenBytes = saved.takenBytes;
    this.#series.restore(saved.series);
    this.#offGridSeries.restore(saved.offGridSeries);
    this.#hasBefore = saved.hasBefore;
    this.#offGrid = saved.offGrid;
    this.nextUs = saved.nextUs;
    this.#offGridUs = offGridTimeUs(saved.nextUs);
  }
}

class StoredSample implements Sample {
  readonly timeUs: number;
  readonly pendingEvents: number;
  readonly waits: Sample["waits"];
  readonly cpuQueues: Sample["cpuQueues"];
  readonly connectionQueues: Sample["connectionQueues"];
  readonly stores: Sample["stores"];
  readonly offGrid: OffGridSample;
  readonly #series: SeriesTable;
  #values: Float64Array | undefined;
  #before: Float64Array | undefined;

  constructor(series: SeriesTable, fields: Omit<Sample, "values" | "before">) {
    this.#series = series;
    this.timeUs = fields.timeUs;
    this.pendingEvents = fields.pendingEvents;
    this.waits = fields.waits;
    this.cpuQueues = fields.cpuQueues;
    this.connectionQueues = fields.connectionQueues;
    this.stores = fields.stores;
    this.offGrid = fields.offGrid;
  }

  get values(): Float64Array {
    return (this.#values ??= this.#series.readRow(new Float64Array(this.#series.width), this.timeUs, true));
  }

  get before(): Float64Array {
    return (this.#before ??= this.#series.readRow(new Float64Array(this.#series.width), this.timeUs, false));
  }
}

/** Estimates the size of a sample without its values. */
function sampleBytes({ waits, cpuQueues, connectionQueues, stores, offGrid }: Sample): number {
  const replicas = stores.reduce((count, { length }) => count + length, 0);
  const queues = waits.length + connectionQueues.length;
  return 250 + 90 * queues + 40 * (cpuQueues.size + offGrid.cpuQueues.size) + 2 * 70 * replicas;
}

/** The columns of a node: some of its program's measures, followed by those of the simulator and of its disk. */
interface SamplingPlan {
  readonly names: readonly string[];
  /** The sampled measures of the program, with their indexes in `Program.metrics.measures`. */
  readonly measures: readonly { readonly index: number; readonly measure: Measure }[];
  readonly builtIn: readonly NodeReader[];
  /**
   * The gauges of queued work and work in flight. Sampling at a fixed interval could always hit the same phase of a
   * periodic workload, so these gauges are also read once at a varying time between samples (see `OffGridSample`).
   */
  readonly offGrid: readonly { readonly name: string; readonly read: NodeReader }[];
}

type NodeReader = (node: Node, nowUs: number) => number;

function planSampling(
  { program, spec, isReplica, device }: Node,
  isMeasured: boolean,
  isService: boolean,
): SamplingPlan {
  const declared = program.metrics?.measures ?? {};
  const measures = Object.entries(declared)
    .map(([name, measure], index) => ({ name, index, measure }))
    .filter(
      ({ measure: { role, canChange } }) =>
        isMeasured ||
        program.forwarding?.isAsync ||
        (role !== undefined && canChange?.(spec.options) !== false),
    );
  const builtIn = new Map<string, NodeReader>();
  if (isMeasured && isReplica) {
    if (isService) {
      builtIn.set("offered", ({ offered }) => offered);
      builtIn.set("offered-retries", ({ offeredRetries }) => offeredRetries);
      builtIn.set("no-replica", ({ noReplica }) => noReplica);
    }
    builtIn.set("queued", gaugeReader(program, "queued"));
    if (declared["waited"] === undefined) builtIn.set("delayed", ({ delayed }) => delayed);
  }
  return {
    names: [
      ...measures.map(({ name }) => name),
      ...builtIn.keys(),
      ...((isMeasured && device?.measures) || []),
    ],
    measures,
    builtIn: Array.from(builtIn.values()),
    offGrid: measures
      .filter(({ measure: { role } }) => role === "backlog" || role === "in-flight")
      .map(({ name }) => ({ name, read: gaugeReader(program, name) })),
  };
}

/** Writes the values of a node's columns to `fields`, followed by their increases per microsecond. */
function readFields(node: Node, plan: SamplingPlan, nowUs: number, fields: Float64Array): void {
  const { measures, builtIn, names } = plan;
  // Computing all measures is wasteful if only a few are sampled, but it accounts for restarts and pauses.
  const isPlain =
    node.status === "up" && node.state !== undefined && (node.pastTotals ?? node.held) === undefined;
  let values: readonly number[] | undefined;
  for (let at = 0; at < measures.length; at++) {
    const { index, measure } = measures[at]!;
    fields[at] =
      isPlain && measure.of !== undefined
        ? measure.of(node.state, nowUs)
        : (values ??= measureNode(node, nowUs))[index]!;
    fields[names.length + at] = measure.slope === undefined ? 0 : slopeOf(node, measure);
  }
  let disk: Readonly<Record<string, number>> | undefined;
  for (let at = measures.length; at < names.length; at++) {
    fields[at] =
      builtIn[at - measures.length]?.(node, nowUs) ??
      (disk ??= node.device!.measure(node, nowUs))[names[at]!]!;
    fields[names.length + at] = 0;
  }
}

function slopeOf({ state, status, held }: Node, measure: Measure): number {
  if (state === undefined || (status === "paused" && measure.stopsWhilePaused)) return 0;
  return measure.slope!(state) + (measure.whilePaused === "time" ? (held?.count ?? 0) : 0);
}

/** Whether a node has no work for its CPU or disk, and its measures only follow their slopes until its next event. */
function isSteady(node: Node, nowUs: number): boolean {
  const { program, state } = node;
  if (node.cpuRequests > 0 || node.busyUntilUs > nowUs || diskBusyUntilUs(node.usedDisk, nowUs) > nowUs)
    return false;
  if (state === undefined) return node.accounting === undefined;
  return program.metrics === undefined || program.metrics.isSteady?.(state, nowUs) === true;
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
  const phase = ((sampleUs / stepUs) * (1 + GOLDEN_FRACTION)) % 1;
  return sampleUs - 1 - Math.floor(phase * (stepUs - 1));
}

function measureCpuQueues(nodes: readonly Node[], active: readonly NodeId[]): Sample["cpuQueues"] {
  const busy = active.filter((id) => cpuQueueLength(nodes[id]!) > 0).sort((a, b) => a - b);
  return busy.length === 0 ? NO_CPU_QUEUES : new Map(busy.map((id) => [id, cpuQueueLength(nodes[id]!)]));
}

function measureWaits(
  nodes: readonly Node[],
  active: readonly NodeId[],
  network: Network,
  nowUs: number,
): readonly ResourceWait[] {
  const waits: ResourceWait[] = [];
  const minUs = nowUs + MIN_WAIT_US;
  for (const id of active) {
    const node = nodes[id]!;
    if (node.busyUntilUs >= minUs) waits.push(waitOf(node, "CPU", node.busyUntilUs - nowUs));
    if (diskBusyUntilUs(node.usedDisk, nowUs) >= minUs)
      waits.push(waitOf(node, "disk", diskBacklogUs(node.disk, nowUs)));
  }
  waits.sort((a, b) => a.node - b.node);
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
export function gaugeReader(program: Node["program"], name: string): NodeReader {
  const measures = program.metrics?.measures ?? {};
  if (name === "queued") {
    // The program's `queue-length` gauge, if it has one, includes the requests that are blocked by a pause.
    const waiting: NodeReader =
      "queue-length" in measures ? gaugeReader(program, "queue-length") : ({ held }) => held?.count ?? 0;
    return (node, nowUs) => waiting(node, nowUs) + cpuQueueLength(node);
  }
  const measure = measures[name]!;
  const index = Object.keys(measures).indexOf(name);
  return (node, nowUs) =>
    node.state === undefined || measure.of === undefined
      ? measureNode(node, nowUs)[index]!
      : measure.of(node.state, nowUs) + (measure.whilePaused === "requests" ? (node.held?.count ?? 0) : 0);
}

/**
 * Returns true for a heartbeat or a shallow health check, which concerns the receiving node and not its data.
 */
export function isProbe({ f }: Pick<ClientRequest, "f">): boolean {
  return f === "check" || f === "heartbeat";
}

/** Returns true for a response without an error, including a `cas` whose comparison failed. */
export function isSuccess({ outcome, error }: ClientResponse): boolean {
  return outcome === "ok" || (outcome === "fail" && error === undefined);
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
  return withFields(message, { queuedUs: queuedUs + waitUs, cpuUs: cpuUs + workUs });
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

/** Adds to the counters of a node's program, for work that the program cannot see. */
export function addToTotals(node: Node, amountOf: (measure: Measure, index: number) => number): void {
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
  readonly takenBytes: number;
  readonly series: SavedSeries;
  readonly offGridSeries: SavedSeries;
  readonly hasBefore: boolean;
  readonly offGrid: OffGridSample | undefined;
  readonly gauges: SavedGauges | undefined;
}

const POLL = { regular: 1, offGrid: 2 } as const;
const FIRST_STEP_US = 100_000;
const FIRST_SPAN_US = 600_000_000;

/** Returns the sampling interval at a given time, in microseconds. */
export function stepAt(timeUs: number): number {
  let stepUs = FIRST_STEP_US;
  for (let spanUs = FIRST_SPAN_US; timeUs >= spanUs; spanUs *= 10) stepUs *= 10;
  return stepUs;
}
