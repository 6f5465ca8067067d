import {
  assert,
  clone,
  createDigest,
  formatDigest,
  mixString,
  mixValue,
  recordOf,
  type AppendList,
} from "../base/index.ts";
import { Kernel, NO_CAUSE, Trace, type KernelCheckpoint, type TraceLevel } from "../kernel/index.ts";
import { readClock } from "./node/clock.ts";
import { ConnectionTable, type ConnectionsCheckpoint } from "./network/connection-table.ts";
import { sendConnected } from "./network/connections.ts";
import type { DiskSpec } from "./node/disk.ts";
import { next } from "./dispatch.ts";
import { markCopy } from "./network/duplicates.ts";
import { EventKind } from "./event-kind.ts";
import type { PlannedFault } from "./faults/fault.ts";
import { FAULT_SEQUENCES, planFaults, replanFaults, scheduleFault } from "./faults/fault-schedule.ts";
import { Groups } from "./groups.ts";
import type { TrackedLevel } from "./recording/gauges.ts";
import { restart } from "./node/lifecycle.ts";
import { Monitors, type Violation } from "./monitors.ts";
import { hasConnections, Network, type NetworkCheckpoint, type NetworkSpec } from "./network/network.ts";
import { loadNode, Node, saveNode, type NodeSpec, type NodeState } from "./node/node.ts";
import type { NodeContext } from "./program/node-context.ts";
import type { Message, NodeId } from "./program/program.ts";
import { Recorder, type Note, type Recorded, type RecordedEntry } from "./recording/recorder.ts";
import type { Observer, Recording } from "./recording/recording.ts";
import { countOffered, Samples, type Sampling, type SavedSamples } from "./recording/samples.ts";
import { Standstill, type SavedStandstill } from "./livelock-detector.ts";
import { TagTable } from "./tag-table.ts";
import { registerAll } from "./node/timers.ts";

/** A cluster, its network and what will happen to it: everything a run follows from, with the seed. */
export interface ClusterSpec {
  /** Replicas first, then clients. */
  readonly nodes: readonly NodeSpec[];
  readonly network: NetworkSpec;
  /** Of each node that has none of its own. */
  readonly disk: DiskSpec;
  readonly faults: readonly PlannedFault[];
  /** Faults drawn by a nemesis; ranked behind `faults` among events of one time. */
  readonly drawnFaults?: readonly PlannedFault[];
  /** The number of faults in the scenario that never start, because their time is too late. Does not affect the run. */
  readonly lateFaults?: number;
  /** Names of invariants to watch, as `program/name`. */
  readonly invariants: readonly string[];
  readonly untilUs: number;
  /** Changes neither the run nor its fingerprint. */
  readonly sampling?: Sampling | undefined;
  /** Applies if all measures are sampled, and does not change the run either. */
  readonly trackedLevels?: readonly TrackedLevel[];
}

/** Everything needed to go on from a moment; immutable. Its size follows the state, never the past. */
export interface Checkpoint {
  readonly timeUs: number;
  readonly events: number;
  readonly kernel: KernelCheckpoint;
  readonly nodes: readonly NodeState[];
  readonly network: NetworkCheckpoint;
  readonly connections?: ConnectionsCheckpoint | undefined;
  readonly monitors: ReturnType<Monitors["checkpoint"]>;
  readonly recorded: Recorded;
  readonly conditionCount: number;
  readonly samples: SavedSamples;
  readonly standstill: SavedStandstill;
}

/**
 * A running cluster. It owns the run's state; `dispatch`, `timers`, `syncs`, `lifecycle` and `fault-schedule` change it.
 */
export class Cluster {
  readonly spec: ClusterSpec;
  readonly kernel: Kernel;
  readonly nodes: readonly Node[];
  readonly network: Network;
  /** Undefined where every message travels by itself. */
  readonly connections: ConnectionTable | undefined;
  readonly monitors: Monitors;
  readonly recorder: Recorder;
  readonly tags: TagTable;
  /** The nodes' numbers over time. */
  readonly samples: Samples;
  /** By node. */
  readonly contexts: readonly NodeContext[];
  /** Messages so far by outcome, as `EventKind`: delivered, or dropped and why. */
  readonly arrivals: number[];
  /** Counts what is not kept; undefined where everything is. */
  readonly observer: Observer | undefined;
  /** Whether any invariant is watched. */
  readonly isWatched: boolean;
  /** Ids given to conditions and fault spans so far. */
  conditionCount = 0;

  readonly #groups: Groups;
  /** Not set in the constructor: V8 would then keep each cluster until the next full collection, which is 50 MB in a thousand short runs. */
  readonly #names = (id: NodeId): string => this.nodes[id]?.name ?? "nobody";
  #byName: ReadonlyMap<string, Node> | undefined;
  readonly #standstill = new Standstill();

  /** `like`: the cluster of another run, which differs in its plan at most. */
  private constructor(spec: ClusterSpec, kernel: Kernel, recording?: Recording, like?: Cluster) {
    const drawing = like?.kernel.streams === kernel.streams ? like : undefined;
    this.spec = spec;
    this.kernel = kernel;
    this.connections = hasConnections(spec.network) ? new ConnectionTable() : undefined;
    this.tags = like?.tags ?? new TagTable(spec.nodes, this.connections !== undefined);
    this.recorder = new Recorder(kernel, recording);
    this.arrivals = this.recorder.arrivals;
    this.observer = this.recorder.observer;
    this.#groups = like === undefined ? new Groups(spec.nodes) : like.#groups;
    this.nodes = this.#createNodes(drawing);
    this.contexts = this.nodes.map(({ context }) => context);
    this.samples = new Samples(this.nodes, spec.sampling, spec.trackedLevels);
    this.network = drawing?.network ?? new Network(spec.network, kernel.streams, namesOf(spec));
    this.monitors = new Monitors(spec, this.#names, like?.monitors);
    this.isWatched = this.monitors.count > 0;
  }

  /**
   * `drawing`: the cluster of another run, whose streams are this one's now. No function that outlives the constructor may see it: each
   * run would keep the one before.
   */
  #createNodes(drawing: Cluster | undefined): Node[] {
    const { streams } = this.kernel;
    return this.spec.nodes.map((spec, id) => {
      const before = drawing?.nodes[id];
      const stream = before?.stream ?? streams.get(`${spec.program.stream ?? "timer"}:${spec.name}`);
      return new Node(this, id, spec, stream, this.#groups, before?.diskStream);
    });
  }

  /** A cluster at time 0, with its faults planned and its nodes about to start. */
  static create(
    spec: ClusterSpec,
    seed: string,
    level: TraceLevel,
    { used, recording }: { readonly used?: Cluster; readonly recording?: Recording } = {},
  ): Cluster {
    const like = used !== undefined && isAlike(used.spec, spec) ? used : undefined;
    like?.network.reset();
    const kernel = Kernel.create(seed, level, FAULT_SEQUENCES, {
      used: used?.kernel,
      isAlike: like !== undefined,
    });
    const cluster = new Cluster(spec, kernel, recording, like);
    planFaults(cluster, -1);
    for (const node of cluster.nodes) {
      cluster.kernel.queue.scheduleRanked(0, node.id - FAULT_SEQUENCES, {
        kind: EventKind.start,
        node: node.id,
        peer: node.id,
        tag: 0,
        extra: 0,
        cause: NO_CAUSE,
        payload: undefined,
      });
    }
    return cluster;
  }

  /**
   * A cluster that goes on where `checkpoint` was taken, recording into `trace`. `spec` may plan other faults
   * after that moment than the checkpoint's run did: those that have not begun yet are planned anew. `recording` is of the
   * same kind as that run's.
   */
  static restore(
    spec: ClusterSpec,
    seed: string,
    checkpoint: Checkpoint,
    trace: Trace,
    recording?: Recording,
  ): Cluster {
    const kernel = Kernel.restore(seed, checkpoint.kernel, trace);
    const cluster = new Cluster(spec, kernel, recording);
    cluster.nodes.forEach((node, id) => loadNode(node, checkpoint.nodes[id]!));
    cluster.network.restore(checkpoint.network);
    if (checkpoint.connections !== undefined) cluster.connections?.restore(checkpoint.connections);
    cluster.monitors.restore(checkpoint.monitors);
    cluster.recorder.restore(checkpoint.recorded);
    cluster.conditionCount = checkpoint.conditionCount;
    cluster.samples.restore(checkpoint.samples);
    cluster.#standstill.restore(checkpoint.standstill, checkpoint.events);
    registerAll(cluster);
    replanFaults(cluster, checkpoint.timeUs);
    return cluster;
  }

  /** Time of the event being handled, or of the last one handled, µs. */
  get nowUs(): number {
    return this.kernel.queue.nowUs;
  }

  /** Events so far, with the one being handled. */
  get events(): number {
    return this.kernel.events;
  }

  /** Events at the present instant, counted now and then. */
  get eventsAtOnce(): number {
    return this.#standstill.atOnce;
  }

  get history(): AppendList<RecordedEntry> {
    return this.recorder.history;
  }

  get notes(): AppendList<Note> {
    return this.recorder.notes;
  }

  /** Names of messages and timers: what a record's `tag` indexes. */
  get tagNames(): readonly string[] {
    return this.tags.names;
  }

  get violations(): readonly Violation[] {
    return this.monitors.violations;
  }

  /**
   * Runs events in order until the next is later than `untilUs`, or `maxEvents` have been recorded in all.
   * True when nothing is left to do before `untilUs`.
   */
  run(untilUs: number, maxEvents = Infinity): boolean {
    const limitUs = Math.min(untilUs, this.spec.untilUs);
    const { kernel, samples } = this;
    while (kernel.events < maxEvents) {
      if (next(this, Math.min(limitUs, samples.horizonUs))) {
        samples.levels?.afterEvent(this.nowUs);
        if (kernel.events >= this.#standstill.nextLook) this.#standstill.look(kernel.events, this.nowUs);
        continue;
      }
      if (samples.needsOffGrid && samples.horizonUs < limitUs) {
        samples.takeOffGrid(this.nodes);
        continue;
      }
      if (samples.nextUs > limitUs) return true;
      if (kernel.queue.earliestUs() === samples.nextUs && samples.horizonUs < samples.nextUs)
        samples.takeBefore(this.nodes);
      else samples.take(this.nodes, kernel.queue.count, this.network);
    }
    return false;
  }

  /** Runs exactly one event; false when none is left. */
  step(): boolean {
    const before = this.kernel.events;
    return this.run(this.spec.untilUs, before + 1) ? this.kernel.events > before : true;
  }

  /** Plans a fault later than now, as if it had this place in the plan from the start. */
  addFault(planned: PlannedFault, place: number): void {
    assert(planned.atUs > this.nowUs, "a fault is planned before it begins");
    scheduleFault(this, planned, place);
  }

  checkpoint(): Checkpoint {
    return {
      timeUs: this.nowUs,
      events: this.kernel.events,
      kernel: this.kernel.checkpoint(),
      nodes: this.nodes.map(saveNode),
      network: this.network.checkpoint(),
      connections: this.connections?.checkpoint(),
      monitors: this.monitors.checkpoint(),
      recorded: this.recorder.checkpoint(),
      conditionCount: this.conditionCount,
      samples: this.samples.checkpoint(),
      standstill: this.#standstill.checkpoint(),
    };
  }

  /** Returns a copy in which every crashed node has just restarted from its disk, or this cluster if no node is down. For inspection only. */
  withAllRestarted(): Cluster {
    if (this.nodes.every(({ status }) => status !== "down")) return this;
    const copy = Cluster.restore(this.spec, this.kernel.seed, this.checkpoint(), new Trace("off"));
    for (const node of copy.nodes) restart(copy, node);
    return copy;
  }

  /**
   * Returns 16 hexadecimal digits that identify the events and the history so far. Program state, message contents, names
   * (of fields, messages, timers and faults) and the recording level are not included, so refactoring cannot change it.
   */
  fingerprint(): string {
    const digest = clone(this.kernel.digest);
    this.recorder.mixInto(digest);
    return formatDigest(digest);
  }

  /** Returns 16 hexadecimal digits over the current state of every node, including field names: comparable within one build only. */
  stateHash(): string {
    const digest = createDigest();
    for (const node of this.nodes) {
      mixString(digest, node.status);
      mixValue(digest, node.state);
      mixValue(digest, { ...node.disk, cells: recordOf(node.disk.cells) });
      mixValue(digest, node.clock);
    }
    return formatDigest(digest);
  }

  /** A node's clock reading now, µs. */
  localTime(id: NodeId): number {
    return readClock(this.nodes[id]!.clock, this.nowUs);
  }

  nameOf(id: NodeId): string {
    return this.#names(id);
  }

  nodeNamed(name: string): Node | undefined {
    this.#byName ??= new Map(this.nodes.map((node) => [node.name, node]));
    return this.#byName.get(name);
  }

  /** Holds a replica's state against its group's invariants, after an event. */
  watch(node: Node): void {
    if (node.isReplica && this.isWatched) this.monitors.check(node, this.kernel);
  }

  send(from: NodeId, to: NodeId, message: Message): void {
    const { kind } = message;
    const tag = this.tags.ofMessage(kind);
    if (tag === 0 || this.nodes[to] === undefined) throw this.#badSend(from, to, message);
    countOffered(this.nodes[to], message);
    const { program } = this.nodes[from]!;
    const sizeBytes = program.sizeBytes === undefined ? 100 : program.sizeBytes(message);
    if (this.connections !== undefined && this.#sendConnected(from, to, tag, sizeBytes, message)) return;
    const { network } = this;
    network.route(from, to, this.kernel.queue.nowUs, kind, sizeBytes);
    const isCopied = network.copyDelayUs >= 0;
    this.#schedule(from, to, tag, network.delayUs, isCopied ? markCopy(message, 1) : message);
    if (isCopied) this.#schedule(from, to, tag, network.copyDelayUs, markCopy(message, 2));
  }

  /** False where a message from one to the other travels by itself. */
  #sendConnected(from: NodeId, to: NodeId, tag: number, sizeBytes: number, message: Message): boolean {
    const rules = this.network.connectionOf(from, to);
    if (rules === undefined) return false;
    sendConnected(this, this.connections!, rules, from, to, tag, sizeBytes, message);
    return true;
  }

  /** Puts a message under way that the network has just routed. */
  #schedule(from: NodeId, to: NodeId, tag: number, delayUs: number, message: Message): void {
    const { queue, current } = this.kernel;
    const { dropReason } = this.network;
    queue.schedule(queue.nowUs + delayUs, EventKind.deliver, to, from, tag, dropReason, current, message);
    this.observer?.onSend(queue.nowUs, from, to);
  }

  #badSend(from: NodeId, to: NodeId, message: Message): Error {
    const program = this.nodes[from]!.program.name;
    const what =
      this.nodes[to] === undefined
        ? `to node ${to}, which does not exist`
        : "without declaring it in `messages`";
    return new Error(`program ${program} sends ${message.kind} ${what}`);
  }
}

function namesOf({ nodes }: ClusterSpec): string[] {
  return nodes.map(({ name }) => name);
}

/** Whether two clusters differ in their plans at most. */
function isAlike(one: ClusterSpec, other: ClusterSpec): boolean {
  return one.nodes === other.nodes && one.network === other.network && one.invariants === other.invariants;
}
