import { clone, type DenseMap } from "../../base/index.ts";
import type { EventFields, RandomStream } from "../../kernel/index.ts";
import { createClock, INITIAL_WORK_CLOCK, type Clock, type WorkClock } from "./clock.ts";
import type { Cluster } from "../cluster.ts";
import type { ReplicaPhase, ReplicaSlot } from "./control.ts";
import type { Device } from "./device.ts";
import { createDisk, type DiskSpec, type DiskState } from "./disk.ts";
import type { StatedSizes } from "../network/message-size.ts";
import type { Groups } from "../groups.ts";
import type { Command } from "./lifecycle.ts";
import { NodeContext } from "../program/node-context.ts";
import type { Outage } from "../faults/outages.ts";
import type { Ineffective } from "../program/capabilities.ts";
import type { Program } from "../program/program.ts";
import type { UnappliedFault } from "../faults/unused-faults.ts";

/** An event that is deferred until its paused node resumes. */
export interface WaitingEvent extends EventFields {
  /**
   * The time at which this event began to wait for the pause to end, in microseconds. This is when the event became due
   * or, if it was already queued for the CPU, when the pause started.
   */
  readonly dueUs: number;
  /** The time at which the event reached the node, in microseconds. */
  readonly arrivalUs: number;
  /**
   * The CPU work that remains until this event is finished, measured in events. For example, 2.5 means this event, one
   * ahead of it, and half of the event in progress. Unlike a duration, this value stays valid if the CPU's speed
   * changes. Set only if the event was queued for the CPU.
   */
  readonly remainingCpuUnits?: number;
}

/** Statistics of the requests in a paused node's `backlog`. */
interface HeldRequests {
  readonly count: number;
  /** The total time that the requests in `backlog` had waited as of `sinceUs`, in microseconds. */
  readonly waitedUs: number;
  readonly sinceUs: number;
}

/** The configuration of one node of a cluster. */
export interface NodeSpec {
  readonly name: string;
  /** Replicas hold the data and take part in the protocol; clients issue operations. */
  readonly kind: "replica" | "client";
  readonly program: Program;
  readonly options: unknown;
  /** The name of the node's system. By default, all replicas of a program form one system. */
  readonly group?: string;
  /**
   * For a client, the name of the system that it sends requests to (the `group` of that system's replicas). Default:
   * all replicas.
   */
  readonly calls?: string;
  /**
   * For a client, an ID that is equal for client groups with similar workloads. The recovery analysis pools these
   * groups.
   */
  readonly workloadId?: number;
  /** For a client node that several clients share, their number. Default: 1. */
  readonly users?: number;
  /** Set for a client whose history does not describe the stored data. The value is the reason. */
  readonly historyMismatch?: string;
  /** Set for a spare: a replica that starts out down. The fault schedule crashes it at time 0. */
  readonly isSpare?: true;
  /** Set for a node of a replica set. `controller` is the ID of the node that starts and stops it. */
  readonly slot?: ReplicaSlot & { readonly controller: number };
  /** Set for a node of a shard. `of` names the sharded system, and `isInitial` is false for a reserved shard. */
  readonly shard?: { readonly of: string; readonly isInitial: boolean };
  /** The node's disk. Default: the cluster's disk spec. */
  readonly disk?: DiskSpec;
  /** Set for every replica if the scenario states the size of any message. */
  readonly sizes?: StatedSizes;
  readonly clockOffsetUs?: number;
  readonly driftPpm?: number;
  /** The CPU time per event, in microseconds. */
  readonly costUs?: number;
  /** Set in a control run in which the node's handshakes take no CPU time. */
  readonly hasFreeHandshakes?: boolean;
  /** Set if the node sends lookups to a registry. A record can direct the calls for a standby's `name` to its `system`. */
  readonly discovery?: {
    readonly registry: string;
    readonly standbys: readonly { readonly name: string; readonly system: string }[];
  };
}

/** Returns the number of clients that the given client nodes run. */
export function countClients(nodes: readonly { readonly spec: NodeSpec }[]): number {
  return nodes.reduce((sum, { spec }) => sum + (spec.users ?? 1), 0);
}

interface Period {
  readonly fromUs: number;
  /** Infinity until the period ends. */
  readonly toUs: number;
}

/** The outage of a replica whose process the controller has not started. */
export const STOPPED = { id: 0, kind: "stopped" } as const;

const ONLY_STOPPED = [STOPPED];
/** Stands in for the lists of a node that has never run. It is frozen, so a write to it throws. */
const NONE = Object.freeze([]) as never[];
const NO_TIMERS = new Int32Array(0);

export type NodeStatus = "up" | "down" | "paused";

/** The mutable state of a node, which a checkpoint saves. Plain data. */
export interface NodeState {
  status: NodeStatus;
  /** The program's state; undefined before the start and while the node is down. */
  state: unknown;
  /** The virtual time at which the node last started or restarted, in microseconds. */
  startedUs: number;
  clock: Clock;
  workClock: WorkClock;
  /** Undefined until the disk is first used. */
  usedDisk: DiskState | undefined;
  /**
   * The CPU time per event is `costUs * costFactor`, in microseconds. `busyUntilUs` is the time by which the running
   * node will have handled all events that have reached it.
   */
  costUs: number;
  costFactor: number;
  busyUntilUs: number;
  /** The total CPU time of the events that the node has handled, in microseconds. */
  cpuUsedUs: number;
  /** The CPU time of the handshakes that have reached the node, in microseconds. */
  handshakeUs: number;
  /** The outages caused by active faults. */
  outages: readonly Outage[];
  /**
   * The IDs of the clock faults that were injected after the program last read its wall clock. The next call to
   * `localTime` marks them as having affected the run.
   */
  unreadClockFaults: readonly number[];
  /** Events that wait for a paused node, in order. */
  backlog: WaitingEvent[];
  /** The number of requests in `backlog` and their total wait. Undefined if `backlog` has no requests. */
  held: HeldRequests | undefined;
  /** Requests that wait for the CPU or are using it. */
  cpuRequests: number;
  /** The total number of requests that had to wait on arrival because the node was paused or its CPU was busy. */
  delayed: number;
  /** Requests sent to the node so far, whether or not they reached it. */
  offered: number;
  /** How many of the requests sent to the node so far were retries. */
  offeredRetries: number;
  /** On the first node of a system, the attempts that found none of the system's replicas ready. */
  noReplica: number;
  /** Commands that a paused node executes when it resumes, in order. */
  deferred: readonly Command[];
  /**
   * Faults, such as `reconfigure` or `load`, that started while the node was down or paused and have not taken effect
   * on it since.
   */
  unapplied: readonly UnappliedFault[];
  /**
   * Corrections to add to the counters that the node's program reports, in the order of `Program.metrics.measures`.
   * They cover what the program cannot count itself, such as:
   * - The counts from before a crash, because a restart resets the program's counters to 0.
   * - The time that requests waited while the node was paused and the program was not running.
   *
   * The entries for gauges are 0.
   */
  pastTotals: readonly number[] | undefined;
  /**
   * Data that the program saved at its last crash to keep its metrics exact, such as which messages it had already
   * delivered (see `Program.metrics.saveAccounting`). Immutable.
   */
  accounting: unknown;
  /**
   * The options that had no effect from the start of the run until the node's last crash, each with the reason. A crash
   * erases the program's own record of this, so it is saved here for the report of unused options. Immutable.
   */
  untriggered: Ineffective | undefined;
  /** One bit for each of `Program.timers` that has ever fired on this node, including before a restart. */
  firedTimerMask: number;
  /**
   * Whether any timer of this node has ever expired while the CPU was busy and had to wait.
   *
   * If so, timeout options are left out of the report of unused options. A waiting timer takes up CPU time, so it
   * affects the run even if it is canceled before the program sees it.
   */
  hadQueuedTimer: boolean;
  /** Settings changed by `reconfigure` faults. Like a configuration file, they survive a restart. */
  changed?: Readonly<Record<string, unknown>> | undefined;
  /** Set for a node of a replica set. */
  phase?: ReplicaPhase | undefined;
  /** For a node of a shard, the periods in which its shard was in use. The start and the end of a resharding split them. */
  inUse?: readonly Period[] | undefined;
}

/** A node of a running cluster: its state, and the resources that its handlers use. */
export class Node implements NodeState {
  readonly id: number;
  readonly spec: NodeSpec;
  readonly name: string;
  readonly isReplica: boolean;
  readonly program: Program;
  /** Set for a replica whose disk has a queue or a storage engine. */
  readonly device: Device | undefined;
  /** The random stream of the node's program, created on first use. */
  stream: RandomStream | undefined;
  /** The random stream for disk latencies, created on first use. */
  diskStream: RandomStream | undefined;
  /**
   * The context passed to the node's handlers. It also stores the node's `status`, `state` and `costUs`, because every
   * event reads them and keeping them together improves cache locality.
   */
  readonly context: NodeContext;
  /** Event queue slots of the timers with key 0, by timer index. The slot is -1 if the timer is not armed. */
  timerSlots = NO_TIMERS;
  /** Event queue slots of armed timers with a nonzero key, by timer index and key. */
  keyedTimers: (DenseMap<number> | undefined)[] = NONE;
  /** Event queue slots of the disk's pending syncs. */
  syncSlots: number[] = NONE;
  /** Bit i is set if `Program.timers[i]` is a work timer. */
  readonly workTimerMask: number;
  clock: Clock;
  workClock = INITIAL_WORK_CLOCK;
  usedDisk: DiskState | undefined;
  startedUs = 0;
  costFactor = 1;
  busyUntilUs = 0;
  cpuUsedUs = 0;
  handshakeUs = 0;
  outages: readonly Outage[] = [];
  unreadClockFaults: readonly number[] = NONE;
  backlog: WaitingEvent[] = NONE;
  held: HeldRequests | undefined;
  cpuRequests = 0;
  delayed = 0;
  offered = 0;
  offeredRetries = 0;
  noReplica = 0;
  deferred: readonly Command[] = NONE;
  unapplied: readonly UnappliedFault[] = NONE;
  pastTotals: readonly number[] | undefined;
  accounting: unknown;
  untriggered: Ineffective | undefined;
  firedTimerMask = 0;
  hadQueuedTimer = false;
  changed: Readonly<Record<string, unknown>> | undefined;
  phase: ReplicaPhase | undefined;
  inUse: readonly Period[] | undefined;

  /** @param before - The same node in an earlier run whose random streams this run has taken over. */
  constructor(cluster: Cluster, id: number, spec: NodeSpec, groups: Groups, before: Node | undefined) {
    this.id = id;
    this.spec = spec;
    this.name = spec.name;
    this.isReplica = spec.kind === "replica";
    this.program = spec.program;
    this.device = this.isReplica ? (spec.disk ?? cluster.spec.disk).device : undefined;
    this.stream = before?.stream;
    this.diskStream = before?.diskStream;
    const { timers, timing: { workTimers = [] } = {} } = spec.program;
    this.workTimerMask = workTimers.reduce((mask, name) => mask | (1 << timers.indexOf(name)), 0);
    this.clock = createClock(spec.clockOffsetUs, spec.driftPpm);
    this.context = new NodeContext(cluster, this, groups);
    if (spec.shard !== undefined) this.inUse = spec.shard.isInitial ? [{ fromUs: 0, toUs: Infinity }] : [];
    if (spec.slot !== undefined) this.phase = spec.slot.isInitial ? "ready" : "gone";
    if (this.phase === "gone") {
      this.status = "down";
      this.outages = ONLY_STOPPED;
    } else this.allocate();
  }

  /** Creates the tables that a running process needs. A reserved node has none until its first replica starts. */
  allocate(): void {
    if (this.timerSlots !== NO_TIMERS) return;
    this.timerSlots = new Int32Array(this.program.timers.length).fill(-1);
    this.keyedTimers = [];
    this.syncSlots = [];
    this.backlog = [];
  }

  /** Whether this reserved node has neither run nor been sent a request, so that all of its measures are 0. */
  get isUnused(): boolean {
    return this.phase === "gone" && this.pastTotals === undefined && this.offered + this.noReplica === 0;
  }

  get disk(): DiskState {
    return (this.usedDisk ??= createDisk());
  }

  get status(): NodeStatus {
    return this.context.status;
  }
  set status(status: NodeStatus) {
    this.context.status = status;
  }

  get state(): unknown {
    return this.context.state;
  }
  set state(state: unknown) {
    this.context.state = state;
  }

  get costUs(): number {
    return this.context.costUs;
  }
  set costUs(costUs: number) {
    this.context.costUs = costUs;
  }
}

/** Returns a copy of a node's mutable state. Replicated logs share their prefix with the original. */
export function saveNode(node: Node): NodeState {
  return {
    status: node.status,
    state: clone(node.state),
    startedUs: node.startedUs,
    clock: { ...node.clock },
    workClock: node.workClock,
    usedDisk: clone(node.usedDisk),
    costUs: node.costUs,
    costFactor: node.costFactor,
    busyUntilUs: node.busyUntilUs,
    cpuUsedUs: node.cpuUsedUs,
    handshakeUs: node.handshakeUs,
    outages: node.outages,
    unreadClockFaults: node.unreadClockFaults,
    backlog: node.backlog.map((event) => ({ ...event })),
    held: node.held,
    cpuRequests: node.cpuRequests,
    delayed: node.delayed,
    offered: node.offered,
    offeredRetries: node.offeredRetries,
    noReplica: node.noReplica,
    deferred: node.deferred,
    unapplied: node.unapplied,
    pastTotals: node.pastTotals,
    accounting: node.accounting,
    untriggered: node.untriggered,
    firedTimerMask: node.firedTimerMask,
    hadQueuedTimer: node.hadQueuedTimer,
    ...(node.changed === undefined ? {} : { changed: node.changed }),
    ...(node.phase === undefined ? {} : { phase: node.phase }),
    ...(node.inUse && { inUse: node.inUse }),
  };
}

/** Copies `saved` into the node. Its timers are registered again separately, from the event queue. */
export function loadNode(node: Node, saved: NodeState): void {
  if (saved.status !== "down") node.allocate();
  node.status = saved.status;
  node.state = clone(saved.state);
  node.startedUs = saved.startedUs;
  node.clock = { ...saved.clock };
  node.usedDisk = clone(saved.usedDisk);
  node.costUs = saved.costUs;
  node.costFactor = saved.costFactor;
  node.busyUntilUs = saved.busyUntilUs;
  node.cpuUsedUs = saved.cpuUsedUs;
  node.handshakeUs = saved.handshakeUs;
  node.outages = saved.outages;
  node.unreadClockFaults = saved.unreadClockFaults;
  node.backlog = saved.backlog.map((event) => ({ ...event }));
  node.workClock = saved.workClock;
  node.held = saved.held;
  node.cpuRequests = saved.cpuRequests;
  node.delayed = saved.delayed;
  node.offered = saved.offered;
  node.offeredRetries = saved.offeredRetries;
  node.noReplica = saved.noReplica;
  node.deferred = saved.deferred;
  node.unapplied = saved.unapplied;
  node.pastTotals = saved.pastTotals;
  node.accounting = saved.accounting;
  node.untriggered = saved.untriggered;
  node.firedTimerMask = saved.firedTimerMask;
  node.hadQueuedTimer = saved.hadQueuedTimer;
  node.changed = saved.changed;
  node.phase = saved.phase;
  node.inUse = saved.inUse;
}

/**
 * Returns the options that have had no effect on a node, across all of its restarts. Returns undefined if the node has
 * not run or its program does not report this.
 */
export function untriggeredOptions(
  { program, state, untriggered, firedTimerMask, hadQueuedTimer, clock }: Node,
  nowUs: number,
): Ineffective | undefined {
  if (state === undefined && !hadQueuedTimer) return untriggered;
  const neverFired = (...timers: string[]): string | false =>
    timers.every((name) => (firedTimerMask & (1 << program.timers.indexOf(name))) === 0) && "never expired";
  const current =
    state === undefined
      ? undefined
      : program.config?.untriggeredOptions?.(state, neverFired, nowUs, clock.hasSteppedBack === true);
  if (!hadQueuedTimer && (current === undefined || untriggered === undefined)) return current ?? untriggered;
  return Object.fromEntries(
    Object.entries(current ?? untriggered ?? {}).filter(
      ([key, evidence]) =>
        (untriggered === undefined || untriggered[key] === evidence) &&
        (!hadQueuedTimer || program.config?.timerlessOptions?.includes(key) === true),
    ),
  );
}
