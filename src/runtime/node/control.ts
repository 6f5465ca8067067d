/** Lets a controller start and stop the replicas of a system, and tell callers which of them to use. */
import type { Expression } from "../../base/index.ts";
import type { Cluster } from "../cluster.ts";
import { describeFault, type Fault } from "../faults/fault.ts";
import { scheduleCausedFault } from "../faults/fault-schedule.ts";
import { isRandom, resolveNodes } from "../faults/select-nodes.ts";
import { addOutage, endOutages } from "../faults/outages.ts";
import { markUsed } from "../faults/unused-faults.ts";
import type { ClientRequest, NodeId } from "../program/program.ts";
import { sumCallCounts, type Subscription } from "../recording/calls.ts";
import { gaugeReader, measureNode } from "../recording/samples.ts";
import { execute } from "./lifecycle.ts";
import { STOPPED, type Node } from "./node.ts";
import { isUnusedShard } from "./shard-use.ts";

/**
 * The phase of a replica that a controller manages:
 *
 * - `starting`: it has been created or its crash has ended, and it has not been ready since.
 * - `ready`: callers send it requests.
 * - `unready`: it was ready before, but fails its readiness probe or has crashed.
 * - `restarting`: its process was killed, and has not been ready since.
 * - `draining`: it has been deleted, and finishes its requests.
 * - `gone`: its node has no replica. It may never have had one.
 */
export type ReplicaPhase = "starting" | "ready" | "unready" | "restarting" | "draining" | "gone";

export function isDeleted(phase: ReplicaPhase | undefined): boolean {
  return phase === "draining" || phase === "gone";
}

/** A node that is reserved for a replica of one version in one zone. */
export interface ReplicaSlot {
  readonly version: string;
  readonly zone: string | undefined;
  /** Whether the node has a ready replica at the start of the run. */
  readonly isInitial: boolean;
  readonly isAutoscaled: boolean;
}

/** The replicas that callers of a system use. Immutable. */
export interface Members {
  /** In ascending order. Can be empty. */
  readonly nodes: readonly NodeId[];
  /** The replicas that are missing from `nodes` because they are not ready, as opposed to deleted or on standby. */
  readonly unready: readonly NodeId[];
  /** The new version of a canary or shadow deployment, while it has ready replicas. They are not in `nodes`. */
  readonly split?: TrafficSplit;
}

export interface TrafficSplit {
  /** In ascending order. Never empty. */
  readonly nodes: readonly NodeId[];
  /** The fraction of requests that go to `nodes`. */
  readonly share: number;
  /** Whether `nodes` get copies of those requests, whose responses are discarded. Only a load balancer sends copies. */
  readonly isMirror: boolean;
}

/** A metric that a controller observes during a run. */
export interface Signal {
  readonly name: string;
  /** As written. */
  readonly text: string;
  /** The names of the nodes. Undefined for a metric of all calls. */
  readonly of?: readonly string[] | undefined;
  readonly endpoint?: string | undefined;
  readonly edge?: string | undefined;
  /** Whether requests are counted at their server instead of their caller. */
  readonly isServer?: boolean;
}

export type Condition = Expression<Signal>;

/** The actions of a controller's node, and `exit` for its replicas. They take effect immediately. */
export class Control {
  readonly #cluster: Cluster;
  readonly #self: NodeId;

  constructor(cluster: Cluster, self: NodeId) {
    this.#cluster = cluster;
    this.#self = self;
  }

  /** Returns false if a partition, a cut link or total packet loss separates this node from another, in either direction. */
  canReach(id: NodeId): boolean {
    return this.#cluster.network.canExchange(this.#self, id);
  }

  /** Returns whether a fault keeps a node down, so that `start` would not start its process. */
  hasFailed(id: NodeId): boolean {
    const node = this.#cluster.nodes[id]!;
    if (node.phase === "gone") markUsed(this.#cluster, node, "down");
    return node.outages.some(({ kind }) => kind === "down");
  }

  /** Returns whether a node has a process. It may be paused. */
  isRunning(id: NodeId): boolean {
    return this.#cluster.nodes[id]!.status !== "down";
  }

  start(id: NodeId): void {
    endOutages(this.#cluster, this.#change(id), ({ kind }) => kind === "stopped");
  }

  /** Kills a node's process, as a crash does. The node stays down until `start`. */
  stop(id: NodeId): void {
    const node = this.#change(id);
    if (!node.outages.some(({ kind }) => kind === "stopped")) addOutage(this.#cluster, node, STOPPED);
  }

  /**
   * Ends the calling replica's own process, as a crash does, and leaves the restart to its controller. It must be the
   * last action of a message or timer handler.
   *
   * @param cause - The request that made the process exit. It counts as an error of its endpoint.
   */
  exit(reason: string, cause?: ClientRequest): void {
    if (cause !== undefined) this.#cluster.recorder.servers?.onFatal(this.#self, cause);
    addOutage(this.#cluster, this.#cluster.nodes[this.#self]!, { ...STOPPED, exitReason: reason });
  }

  /** Returns the reason that a node's process gave to `exit`. Undefined if it has not exited, or has started again. */
  exitReason(id: NodeId): string | undefined {
    return this.#cluster.nodes[id]!.outages.find((outage) => outage.kind === "stopped")?.exitReason;
  }

  /** Records a replica's phase for metrics and display. */
  setPhase(id: NodeId, phase: ReplicaPhase): void {
    const node = this.#cluster.nodes[id]!;
    if (isDeleted(phase) !== isDeleted(node.phase)) this.#cluster.replicaCounts.delete(node.spec.group!);
    node.phase = phase;
    this.#cluster.recorder.note(id, "replica", phase, 0);
  }

  /** Replaces a system's member list, and tells the programs that keep state about each member. */
  publish(system: string, list: Members): void {
    this.#cluster.members.set(system, list);
    for (const id of this.#cluster.membershipListeners)
      execute(this.#change(id), { kind: "membership", system });
  }

  /** Records whether the shard of a node is in use from now on. */
  setInUse(id: NodeId, isInUse: boolean): void {
    const { nodes, nowUs, recorder } = this.#cluster;
    recorder.calls?.resources.onUse(nowUs, id, isInUse);
    const ended = nodes[id]!.inUse!.map(({ fromUs, toUs }) => ({ fromUs, toUs: Math.min(toUs, nowUs) }));
    nodes[id]!.inUse = isInUse ? [...ended, { fromUs: nowUs, toUs: Infinity }] : ended;
  }

  /** Returns false for a node of a shard that is not in use. */
  isInUse(id: NodeId): boolean {
    return !isUnusedShard(this.#cluster.nodes[id]!);
  }

  /** Returns the current values of some of a node's `Program.metrics.measures`. A missing one is 0. */
  measure(id: NodeId, names: readonly string[]): number[] {
    const node = this.#cluster.nodes[id]!;
    const declared = Object.keys(node.program.metrics?.measures ?? {});
    const values = measureNode(node, this.#cluster.nowUs);
    return names.map((name) => values[declared.indexOf(name)] ?? 0);
  }

  /** Returns a node's `ForwardingCapability.queueLength`, or undefined if the node is down, paused or unreachable. */
  queueLength(id: NodeId, consumer: string): number | undefined {
    const { program, state, status } = this.#cluster.nodes[id]!;
    if (status !== "up" || !this.canReach(id)) return undefined;
    return program.forwarding!.queueLength!(state, consumer, this.#cluster.nowUs);
  }

  /** Returns the nodes of a system or, if it is sharded, of all its shards. */
  nodesOf(system: string): NodeId[] {
    return this.#cluster.nodes.flatMap(({ id, spec, program }) =>
      (spec.shard?.of === system || spec.group === system) && program.sharding === undefined ? id : [],
    );
  }

  /** Returns the number of requests or messages that wait at a node. */
  waiting(id: NodeId): number {
    const node = this.#cluster.nodes[id]!;
    return gaugeReader(node.program, "queued")(node, this.#cluster.nowUs);
  }

  /** Returns the number of requests that a node has received and not finished, or whose response it is still sending. */
  inFlight(id: NodeId): number {
    const { nodes, connections } = this.#cluster;
    const sending = connections?.transport?.countResponses(id) ?? 0;
    return this.measure(id, ["in-flight"])[0]! + nodes[id]!.cpuRequests + sending;
  }

  /** Returns those of the named nodes that are reachable. */
  reachableAmong(names: readonly string[]): NodeId[] {
    return names.map((name) => this.#cluster.nodeNamed(name)!.id).filter((id) => this.canReach(id));
  }

  /** Returns whether a node has a process that is not paused. */
  isUp(id: NodeId): boolean {
    return this.#cluster.nodes[id]!.status === "up";
  }

  /** Returns whether a node of a replica set has no replica. */
  isVacant(id: NodeId): boolean {
    return this.#cluster.nodes[id]!.phase === "gone";
  }

  /** Starts to count the requests behind these signals, instead of any earlier ones. */
  subscribe(signals: readonly Signal[]): void {
    const own = signals.map(({ isServer = false, of, endpoint, edge }) => ({
      isServer,
      nodes: of && new Set(of.map((name) => this.#cluster.nodeNamed(name)!.id)),
      name: endpoint ?? edge,
      counts: sumCallCounts([]),
      isPartial: false,
    }));
    this.#cluster.recorder.calls!.subscriptions.set(this.#self, own);
  }

  /** Returns the requests of each subscribed signal that have ended since the previous call, at reachable nodes. */
  takeCounts(): readonly Pick<Subscription, "counts" | "isPartial">[] {
    const { subscriptions } = this.#cluster.recorder.calls!;
    const own = subscriptions.get(this.#self)!;
    subscriptions.set(
      this.#self,
      own.map((one) => ({ ...one, counts: sumCallCounts([]), isPartial: false })),
    );
    return own.map(({ counts, isPartial }) => ({ counts, isPartial }));
  }

  /**
   * Applies a fault after the current event, to those of its nodes that are reachable. It is skipped if none is. A
   * fault of the network always applies.
   */
  inject(fault: Fault): void {
    const cluster = this.#cluster;
    const selector = "nodes" in fault && fault.do !== "isolate" ? fault.nodes : [];
    // A random term stands for its whole system, so that this check draws no number.
    const all = resolveNodes(
      cluster,
      selector.map((term) => (isRandom(term) ? term.slice(0, -".random".length) || "all" : term)),
    );
    const isReachable = ({ id }: Node): boolean => this.canReach(id);
    const some = all.every(isReachable) ? undefined : resolveNodes(cluster, selector).filter(isReachable);
    const isSkipped = some?.length === 0;
    const written = fault.do === "reconfigure" && { written: selector };
    const own =
      some === undefined || isSkipped ? fault : { ...fault, ...written, nodes: some.map(({ name }) => name) };
    const planned = { atUs: cluster.nowUs, fault: own };
    scheduleCausedFault(cluster, 0, {
      text: describeFault(own),
      planned,
      id: -1,
      issuer: this.#self,
      ...(isSkipped && { missed: `${cluster.nodes[this.#self]!.name} cannot reach those nodes` }),
    });
  }

  /** Returns a node that is about to change outside of its own events. */
  #change(id: NodeId): Node {
    const { samples, nodes, nowUs } = this.#cluster;
    samples.beforeChange(id, nowUs);
    return nodes[id]!;
  }
}
