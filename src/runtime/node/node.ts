import { clone, type DenseMap } from "../../base/index.ts";
import type { EventFields, RandomStream } from "../../kernel/index.ts";
import { createClock, type Clock } from "./clock.ts";
import type { Cluster } from "../cluster.ts";
import { createDisk, type DiskSpec, type DiskState } from "./disk.ts";
import type { Groups } from "../groups.ts";
import type { Command } from "./lifecycle.ts";
import { NodeContext } from "../program/node-context.ts";
import type { Outage } from "../faults/outages.ts";
import type { Ineffective } from "../program/capabilities.ts";
import type { Program } from "../program/program.ts";
import type { UnappliedFault } from "../faults/unused-faults.ts";
import { INITIAL_WORK_CLOCK, type WorkClock } from "./work-clock.ts";

/** An event that waits for a paused node. */
export interface WaitingEvent extends EventFields {
  /** When it became due, or left the CPU's queue, µs. */
  readonly dueUs: number;
  /** When it reached the node, µs. */
  readonly arrivalUs: number;
  /** For an event from the CPU's queue: the CPU time until it is handled, in multiples of the time of one event. */
  readonly cpuTurns?: number;
}

/** The requests among the events that wait for a paused node. */
interface HeldRequests {
  readonly count: number;
  /** Their total wait until `sinceUs`, µs. */
  readonly waitedUs: number;
  readonly sinceUs: number;
}

/** One node of a cluster as the scenario asks for it. */
export interface NodeSpec {
  readonly name: string;
  /** Replicas hold the data and take part in the protocol; clients issue operations. */
  readonly kind: "replica" | "client";
  readonly program: Program;
  readonly options: unknown;
  /** Its system; all replicas of one program are one unless given. */
  readonly group?: string;
  /** Of a client: the group whose replicas it asks; all replicas unless given. */
  readonly calls?: string;
  /** Of a client: equal for client groups with similar workloads, which the recovery analysis pools. */
  readonly workloadId?: number;
  /** True for a replica that is down from the start. The fault plan crashes it at time 0. */
  readonly isSpare?: true;
  /** Its disk; the cluster's usual one unless given. */
  readonly disk?: DiskSpec;
  readonly clockOffsetUs?: number;
  readonly driftPpm?: number;
  /** Processor time that handling one event takes, µs. */
  readonly costUs?: number;
}

export type NodeStatus = "up" | "down" | "paused";

/** A node's state at a moment: plain data, the part that a checkpoint keeps. */
export interface NodeState {
  status: NodeStatus;
  /** The program's state; undefined before the start and while the node is down. */
  state: unknown;
  /** When its latest process started, µs. */
  startedUs: number;
  clock: Clock;
  workClock: WorkClock;
  disk: DiskState;
  /** CPU time per event, µs, and the time by which all events that have reached the running node are handled. */
  costUs: number;
  costFactor: number;
  busyUntilUs: number;
  /** Outages by faults in force. */
  outages: Outage[];
  /** Ids of the clock faults since the program last called `localTime`. */
  unreadClockFaults: number[];
  /** Events that wait for a paused node, in order. */
  backlog: WaitingEvent[];
  /** Undefined if `backlog` has no requests. */
  held: HeldRequests | undefined;
  /** Requests that wait for the CPU or are using it. */
  cpuRequests: number;
  /** Requests so far that found the node paused or its CPU busy. */
  delayed: number;
  /** Requests sent to the node so far, whether or not they reached it. */
  offered: number;
  /** The retries among `offered`. */
  offeredRetries: number;
  /** Commands that a paused node executes when it resumes, in order. */
  deferred: readonly Command[];
  /** Faults that found the node down or paused, and that it has not applied since. */
  unapplied: readonly UnappliedFault[];
  /** What its earlier processes had counted when they crashed, plus the waits of past pauses, in the order of `Program.measures`; 0 for levels. */
  pastTotals: readonly number[] | undefined;
  /** The result of `Program.saveAccounting` at the last crash; immutable. */
  accounting: unknown;
  /** Limits `untriggeredOptions` to these findings, such as its result at the last crash; immutable. */
  untriggered: Ineffective | undefined;
  /** One bit for each of `Program.timers` that has fired in any of its processes. */
  firedTimerMask: number;
  /** A timer has waited for the CPU. It used CPU time even if an earlier event canceled it before the program saw it. */
  hadQueuedTimer: boolean;
  /** Settings that it was given since the start: they survive a restart, as a configuration does. */
  changed?: Readonly<Record<string, unknown>> | undefined;
}

/** A node of a running cluster: its state, and what its handlers need at hand. */
export class Node implements NodeState {
  readonly id: number;
  readonly spec: NodeSpec;
  readonly name: string;
  readonly isReplica: boolean;
  readonly program: Program;
  readonly stream: RandomStream;
  /** Of its disk's latencies; made when first drawn from. */
  diskStream: RandomStream | undefined;
  /** What its handlers are given. It holds what every event at the node reads. */
  readonly context: NodeContext;
  /** Slots of armed timers, by the timer's number; −1 when not armed. Key 0 only. */
  readonly timerSlots: Int32Array;
  /** Slots of armed timers with another key, by the timer's number and key. */
  readonly keyedTimers: (DenseMap<number> | undefined)[] = [];
  /** Slots of the disk's syncs. */
  readonly syncSlots: number[] = [];
  /** Bit i is set if `Program.timers[i]` is a work timer. */
  readonly workTimerMask: number;
  clock: Clock;
  workClock = INITIAL_WORK_CLOCK;
  disk: DiskState = createDisk();
  startedUs = 0;
  costFactor = 1;
  busyUntilUs = 0;
  outages: Outage[] = [];
  unreadClockFaults: number[] = [];
  backlog: WaitingEvent[] = [];
  held: HeldRequests | undefined;
  cpuRequests = 0;
  delayed = 0;
  offered = 0;
  offeredRetries = 0;
  deferred: readonly Command[] = [];
  unapplied: readonly UnappliedFault[] = [];
  pastTotals: readonly number[] | undefined;
  accounting: unknown;
  untriggered: Ineffective | undefined;
  firedTimerMask = 0;
  hadQueuedTimer = false;
  changed: Readonly<Record<string, unknown>> | undefined;

  constructor(
    cluster: Cluster,
    id: number,
    spec: NodeSpec,
    stream: RandomStream,
    groups: Groups,
    diskStream: RandomStream | undefined,
  ) {
    this.id = id;
    this.spec = spec;
    this.name = spec.name;
    this.isReplica = spec.kind === "replica";
    this.program = spec.program;
    this.stream = stream;
    this.diskStream = diskStream;
    this.timerSlots = new Int32Array(spec.program.timers.length).fill(-1);
    const { timers, workTimers = [] } = spec.program;
    this.workTimerMask = workTimers.reduce((mask, name) => mask | (1 << timers.indexOf(name)), 0);
    this.clock = createClock(spec.clockOffsetUs, spec.driftPpm);
    this.context = new NodeContext(cluster, this, groups);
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

/** A copy of what changes; replicated logs in it are shared by prefix. */
export function saveNode(node: Node): NodeState {
  return {
    status: node.status,
    state: clone(node.state),
    startedUs: node.startedUs,
    clock: { ...node.clock },
    workClock: node.workClock,
    disk: clone(node.disk),
    costUs: node.costUs,
    costFactor: node.costFactor,
    busyUntilUs: node.busyUntilUs,
    outages: node.outages.slice(),
    unreadClockFaults: node.unreadClockFaults.slice(),
    backlog: node.backlog.map((event) => ({ ...event })),
    held: node.held,
    cpuRequests: node.cpuRequests,
    delayed: node.delayed,
    offered: node.offered,
    offeredRetries: node.offeredRetries,
    deferred: node.deferred,
    unapplied: node.unapplied,
    pastTotals: node.pastTotals,
    accounting: node.accounting,
    untriggered: node.untriggered,
    firedTimerMask: node.firedTimerMask,
    hadQueuedTimer: node.hadQueuedTimer,
    ...(node.changed === undefined ? {} : { changed: node.changed }),
  };
}

/** Puts a copy of `saved` into the node; its timers are re-registered from the queue. */
export function loadNode(node: Node, saved: NodeState): void {
  node.status = saved.status;
  node.state = clone(saved.state);
  node.startedUs = saved.startedUs;
  node.clock = { ...saved.clock };
  node.disk = clone(saved.disk);
  node.costUs = saved.costUs;
  node.costFactor = saved.costFactor;
  node.busyUntilUs = saved.busyUntilUs;
  node.outages = saved.outages.slice();
  node.unreadClockFaults = saved.unreadClockFaults.slice();
  node.backlog = saved.backlog.map((event) => ({ ...event }));
  node.workClock = saved.workClock;
  node.held = saved.held;
  node.cpuRequests = saved.cpuRequests;
  node.delayed = saved.delayed;
  node.offered = saved.offered;
  node.offeredRetries = saved.offeredRetries;
  node.deferred = saved.deferred;
  node.unapplied = saved.unapplied;
  node.pastTotals = saved.pastTotals;
  node.accounting = saved.accounting;
  node.untriggered = saved.untriggered;
  node.firedTimerMask = saved.firedTimerMask;
  node.hadQueuedTimer = saved.hadQueuedTimer;
  node.changed = saved.changed;
}

/** Returns the options that none of a node's processes has triggered; undefined if it has not run or its program reports none. */
export function untriggeredOptions(
  { program, state, untriggered, firedTimerMask, hadQueuedTimer, clock }: Node,
  nowUs: number,
): Ineffective | undefined {
  const neverFired = (...timers: string[]): string | false =>
    timers.every((name) => (firedTimerMask & (1 << program.timers.indexOf(name))) === 0) && "never expired";
  const current =
    state === undefined
      ? undefined
      : program.untriggeredOptions?.(state, neverFired, nowUs, clock.hasSteppedBack === true);
  if (!hadQueuedTimer && (current === undefined || untriggered === undefined)) return current ?? untriggered;
  return Object.fromEntries(
    Object.entries(current ?? untriggered ?? {}).filter(
      ([key, evidence]) =>
        (untriggered === undefined || untriggered[key] === evidence) &&
        (!hadQueuedTimer || program.timerlessOptions?.includes(key) === true),
    ),
  );
}
