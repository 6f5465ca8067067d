/** Reads the sampled series of a run's systems over one time span. */
import { formatPercent, mean, reachable, sum, valuesOf } from "../../../../base/index.ts";
import { sumBins, type RequestSeries } from "../../../../metrics/index.ts";
import type { CallPolicy } from "../../../../rpc/index.ts";
import {
  UNNAMED,
  type Cluster,
  type Node,
  type NodeId,
  type Sample,
  type SystemCall,
} from "../../../../runtime/index.ts";
import { positionGaps } from "../position-gaps.ts";
import { callsOf } from "../../../topology/stores.ts";
import { requestLog } from "../../request-log.ts";
import { bypassedReplicas } from "../bypassed-replicas.ts";
import { phaseSpansOf, servingIn, startedIn, type PhaseSpan, type Span } from "../replica-history.ts";

/** A system or a client group. */
export interface Component {
  readonly name: string;
  readonly kind: NonNullable<Node["program"]["display"]["kind"]> | "clients";
  /** For a replica set, the replicas that had started in the measured time, or else its first node. Never empty. */
  readonly nodes: readonly Node[];
  /** `nodes`, and the other nodes that a replica set has reserved. */
  readonly reserved: readonly Node[];
  /** The systems that it calls, except for mirrors and those that its routes or registry bypassed in the measured time. */
  callees: readonly Component[];
  readonly callers: Component[];
  /** Whether routes or registry records kept all clients from depending on it in the measured time. */
  isRoutedAround: boolean;
  /** For a replica set, the times at which its replicas were ready. */
  readonly ready: readonly PhaseSpan[] | undefined;
}

/** The call graph and the samples of a run. */
export class MeasuredSystem {
  readonly components: readonly Component[];
  readonly phases: readonly PhaseSpan[];
  /** The times at which a replica joined or left its service, or a rule's action began or ended, in ascending order. */
  readonly automaticChangesUs: readonly number[];
  readonly #cluster: Cluster;
  readonly #part: ReadonlySet<NodeId> | undefined;
  readonly #samples: readonly Sample[];
  readonly #series: Series;

  /**
   * @param part - The IDs of the nodes to cover. Default: all but controllers.
   * @param span - The time whose replicas and calls make up the graph. Default: the whole run.
   * @param includesStandby - Whether those include shadow and blue/green replicas that serve no caller.
   */
  constructor(cluster: Cluster, part?: ReadonlySet<NodeId>, span?: Span, includesStandby = true) {
    const { nodes, samples, spec } = cluster;
    this.#cluster = cluster;
    this.#part = part;
    this.phases = phaseSpansOf(cluster);
    const actions = valuesOf(cluster.notes).filter(
      ({ fault }) =>
        fault?.issuer !== undefined &&
        fault.missed === undefined &&
        (fault.nodes.length === 0 || fault.nodes.some((id) => part?.has(id) !== false)),
    );
    const actionIds = new Set(actions.map(({ value }) => value));
    const ends = valuesOf(cluster.notes).filter(
      ({ kind, value }) => kind === "fault-end" && actionIds.has(value),
    );
    this.automaticChangesUs = [
      ...this.phases.flatMap(({ isResize, fromUs, node }) =>
        isResize && part?.has(node) !== false ? fromUs : [],
      ),
      ...[...actions, ...ends].map(({ timeUs }) => timeUs),
    ].sort((a, b) => a - b);
    const time = span ?? { fromUs: 0, toUs: spec.untilUs };
    const started = includesStandby ? startedIn(this.phases, time) : servingIn(cluster, this.phases, time);
    const replicasIn = (members: readonly Node[]): readonly Node[] => {
      const own = members.filter((node) => node.spec.slot === undefined || started.has(node.id));
      return own.length > 0 ? own : members.slice(0, 1);
    };
    const covered = nodes.filter(
      ({ id, program }) => part?.has(id) !== false && program.controller === undefined,
    );
    const groups = Map.groupBy(covered, (node) => node.spec.group ?? UNNAMED[node.spec.kind]);
    const ready = Map.groupBy(
      this.phases.filter(({ phase }) => phase === "ready"),
      ({ node }) => nodes[node]!.spec.group,
    );
    this.components = Array.from(groups, ([name, members]) => ({
      name,
      kind: members[0]!.isReplica ? (members[0]!.program.display.kind ?? "store") : "clients",
      nodes: replicasIn(members),
      reserved: members,
      callees: [],
      callers: [],
      isRoutedAround: false,
      ready: members[0]!.spec.slot && (ready.get(name) ?? []),
    }));
    const byName = new Map(this.components.map((one) => [one.name, one]));
    for (const caller of this.components) {
      const names = possibleCalls(caller.reserved[0]!).flatMap(({ system, probability }) =>
        probability === 0 ? [] : system,
      );
      caller.callees = Array.from(new Set(names)).flatMap((name) => byName.get(name) ?? []);
      for (const callee of caller.callees) callee.callers.push(caller);
    }
    this.#samples = valuesOf(samples.taken);
    const isLossy = canLoseMessages(spec);
    this.#series = {
      bypassedUs: bypassedReplicas(cluster),
      requestsOf: (group) => seriesOf(cluster, group),
      sumOf: (columns, rows) => samples.sumOf(columns, rows),
      // The offered load includes the requests that the network loses, but those put no load on their receiver.
      columnsOf(id, name) {
        const isReplaced = isLossy && name.startsWith("offered") && part?.has(id) !== false;
        const arrived = isReplaced ? samples.columnsOf(id, name.replace("offered", "arrived")) : [];
        return arrived.length > 0 ? arrived : samples.columnsOf(id, name);
      },
    };
    const window =
      span && this.components.some(canRedirect) ? this.window(span.fromUs, span.toUs) : undefined;
    if (window !== undefined) removeBypassedCalls(this.components, window);
  }

  /** Returns the system with only the replicas and destinations that served callers in a time span. */
  during(span: Span, includesStandby = false): MeasuredSystem {
    return this.phases.length === 0 && !this.components.some(canRedirect)
      ? this
      : new MeasuredSystem(this.#cluster, this.#part, span, includesStandby);
  }

  /** Returns the samples of a time span, or undefined if there are too few to average. */
  window(fromUs: number, toUs: number): LoadWindow | undefined {
    const samples = this.#samples.filter(({ timeUs }) => timeUs >= fromUs && timeUs <= toUs);
    return samples.length < MIN_SAMPLES ? undefined : new LoadWindow(samples, this.#series);
  }
}

type Series = Pick<Cluster["samples"], "columnsOf" | "sumOf"> & {
  readonly bypassedUs: ReadonlyMap<NodeId, number>;
  readonly requestsOf: (group: Component) => RequestSeries[];
};

/** Returns the requests of a client group, by operation. */
export function seriesOf(cluster: Cluster, { nodes }: Component): RequestSeries[] {
  return Array.from(
    requestLog(cluster)
      .get(nodes[0]!.spec.group ?? "")
      ?.values() ?? [],
  );
}

const MIN_SAMPLES = 5;
/** A resource is saturated if it is in use, or has a queue, for this fraction of the time. */
export const SATURATED = 0.9;

type Call = Partial<SystemCall> & Pick<SystemCall, "system">;

/** Returns the calls of a node, and a copy of a call for each standby to which a registry can direct it. */
export function possibleCalls(node: Node): Call[] {
  const { calls = UNNAMED.replica, discovery } = node.spec;
  return (node.isReplica ? callsOf(node) : [{ system: calls }]).flatMap((call) => [
    call,
    ...(discovery?.standbys ?? []).flatMap(({ name, system }) =>
      name === call.system ? { ...call, system } : [],
    ),
  ]);
}

/** Returns the names of each set of systems among which a caller's routes or registry choose. */
function alternativesOf({ kind, reserved: [first] }: Component): string[][] {
  if (kind === "load-balancer") return [callsOf(first!).map(({ system }) => system)];
  const standbys = Map.groupBy(first!.spec.discovery?.standbys ?? [], ({ name }) => name);
  return Array.from(standbys, ([name, own]) => [name, ...own.map(({ system }) => system)]);
}

function canRedirect(caller: Component): boolean {
  return alternativesOf(caller).some((names) => names.length > 1);
}

/** Removes the calls to mirrors, and to a system that received no request while an alternative to it did. */
function removeBypassedCalls(components: readonly Component[], window: LoadWindow): void {
  const clients = components.filter(({ kind }) => kind === "clients");
  const before = reachable(clients, ({ callees }) => callees);
  const isUnused = ({ reserved }: Component): boolean =>
    window.has(reserved, "offered") && window.rate(reserved, "offered") === 0;
  for (const caller of components.filter(({ nodes }) =>
    nodes.every(({ changed }) => changed?.["routes"] === undefined),
  )) {
    const idle = possibleCalls(caller.reserved[0]!).flatMap(({ system, isIdle }) =>
      isIdle === true ? system : [],
    );
    caller.callees = caller.callees.filter(({ name }) => !idle.includes(name));
  }
  // A destination without a healthy replica receives nothing either, but its requests fail.
  for (const caller of components.filter(({ nodes }) => window.rate(nodes, "no-backend") === 0))
    for (const names of alternativesOf(caller)) {
      const options = caller.callees.filter(({ name }) => names.includes(name));
      if (!options.every(isUnused))
        caller.callees = caller.callees.filter((one) => !options.includes(one) || !isUnused(one));
    }
  const after = reachable(clients, ({ callees }) => callees);
  for (const one of before) one.isRoutedAround = !after.has(one);
}

/** The faults that lose messages without stopping a node. */
export const NETWORK_FAULTS: readonly string[] = ["partition", "isolate", "cut", "packet-loss"];

function canLoseMessages({ network: { defaults, overrides }, faults }: Cluster["spec"]): boolean {
  return (
    [defaults, ...overrides.map(({ link }) => link)].some(({ loss = 0 }) => loss > 0) ||
    faults.some(({ fault }) => NETWORK_FAULTS.includes(fault.do))
  );
}

/** Returns the components that are connected to `start` by calls, and the registries that they use. */
export function connectedTo(start: readonly Component[], all: readonly Component[]): Component[] {
  const neighborsOf = ({ callers, callees, reserved }: Component): Component[] => {
    const registry = reserved[0]!.spec.discovery?.registry;
    return [
      ...callers,
      ...callees,
      ...(registry === undefined ? [] : all.filter(({ name }) => name === registry)),
    ];
  };
  return Array.from(reachable(start, neighborsOf));
}

/** Returns whether a system responds before it calls its dependencies, as a queue does. */
export function isAsync({ nodes }: Component): boolean {
  return nodes[0]!.program.forwarding?.isAsync === true;
}

/** Returns the initial policy of each of a component's calls. */
export function policiesOf({ nodes: [first] }: Component): (CallPolicy | undefined)[] {
  const calls = first!.isReplica ? callsOf(first!) : [first!.spec.options as { policy?: unknown }];
  return calls.map(({ policy }) => policy as CallPolicy | undefined);
}

export type Wait = Sample["waits"][number];

/** Rates and means over consecutive samples. A measure that a node does not report counts as 0. */
export class LoadWindow {
  readonly fromUs: number;
  readonly toUs: number;
  readonly samples: readonly Sample[];
  /** The nodes whose busy CPU or disk delays requests or messages, according to a control run. */
  readonly confirmedDevices: ReadonlySet<NodeId>;
  readonly #series: Series;
  #waits: ReadonlyMap<string, readonly (Wait & { readonly sample: Sample })[]> | undefined;

  constructor(samples: readonly Sample[], series: Series, confirmedDevices: ReadonlySet<NodeId> = new Set()) {
    this.samples = samples;
    this.confirmedDevices = confirmedDevices;
    this.#series = series;
    this.fromUs = samples[0]!.timeUs;
    this.toUs = samples.at(-1)!.timeUs;
  }

  /** Returns the samples from index `first` to index `last`, inclusive. */
  slice(first: number, last: number): LoadWindow {
    return new LoadWindow(this.samples.slice(first, last + 1), this.#series, this.confirmedDevices);
  }

  withConfirmedDevices(ids: ReadonlySet<NodeId>): LoadWindow {
    return new LoadWindow(this.samples, this.#series, ids);
  }

  /** Returns whether a change of routing has left a replica without traffic by the start of the window. */
  bypasses({ id }: Node): boolean {
    return (this.#series.bypassedUs.get(id) ?? Infinity) <= this.fromUs;
  }

  has(nodes: readonly Node[], measure: string): boolean {
    return this.#columnsOf(nodes, [measure]).length > 0;
  }

  /** Returns the increase per second of the sum of some counters. */
  rate(nodes: readonly Node[], ...measures: string[]): number {
    const ends = [this.samples[0]!, this.samples.at(-1)!];
    const increases = this.#columnsOf(nodes, measures).map((column) => {
      const [first, last] = this.#series.sumOf([column], ends);
      return last! - first!;
    });
    return this.perSecond(sum(increases));
  }

  perSecond(count: number): number {
    return (count * 1e6) / (this.toUs - this.fromUs);
  }

  /** Returns the mean of the sum of some gauges. */
  mean(nodes: readonly Node[], ...measures: string[]): number {
    return mean(this.levels(nodes, measures));
  }

  /** Returns the number of waiting requests or messages in each sample, in all of the queues of a system's nodes. */
  backlog(nodes: readonly Node[]): number[] {
    const measures = Object.entries(nodes[0]!.program.metrics?.measures ?? {});
    const queues = measures.flatMap(([name, { role, utilization }]) =>
      role === "backlog" &&
      (utilization === undefined || nodes.some((node) => this.mean([node], utilization) >= SATURATED))
        ? name
        : [],
    );
    // `queued` is the only measure of the requests that a paused store or cache holds. It includes the CPU queue.
    if (!this.has(nodes, "queue-length") && this.has(nodes, "queued"))
      return this.levels(nodes, [...queues, "queued"]);
    const ids = new Set(nodes.map(({ id }) => id));
    const [position] = measures.find(([, { role }]) => role === "position") ?? [];
    const gaps =
      position === undefined ? [] : positionGaps(nodes.map((node) => this.levels([node], [position])));
    return this.levels(nodes, queues).map(
      (level, row) =>
        level +
        (gaps[row] ?? 0) +
        sum(Array.from(this.samples[row]!.cpuQueues, ([id, length]) => (ids.has(id) ? length : 0))),
    );
  }

  /** Returns the samples in which a node's CPU, disk or network link had work queued. */
  waits({ id }: Node, resource: Wait["resource"]): readonly (Wait & { readonly sample: Sample })[] {
    this.#waits ??= Map.groupBy(
      this.samples.flatMap((sample) => sample.waits.map((wait) => ({ ...wait, sample }))),
      (wait) => `${wait.node} ${wait.resource}`,
    );
    return this.#waits.get(`${id} ${resource}`) ?? [];
  }

  /** Returns the totals of the requests of a client group that completed in the window. */
  completedBy(group: Component): { readonly succeeded: number; readonly latencyUs: number } {
    const totals = this.#series.requestsOf(group).map(({ byEnd }) => sumBins(byEnd, this.fromUs, this.toUs));
    return {
      succeeded: sum(totals.map(({ succeeded }) => succeeded)),
      latencyUs: sum(totals.map(({ latencyUs }) => latencyUs)),
    };
  }

  /** Returns the sum of some gauges in each sample. */
  levels(nodes: readonly Node[], measures: readonly string[]): number[] {
    return this.#series.sumOf(this.#columnsOf(nodes, measures), this.samples);
  }

  #columnsOf(nodes: readonly Node[], measures: readonly string[]): number[] {
    return nodes.flatMap(({ id }) => measures.flatMap((name) => this.#series.columnsOf(id, name)));
  }
}

/** Names the deep health checks of a service, which its counters treat as requests, if they are at least 1% of them. */
export function describeDeepChecks(nodes: readonly Node[], window: LoadWindow): string | undefined {
  const share = ratio(window.rate(nodes, "deep-checks"), window.rate(nodes, "arrived"));
  return share < 0.01 ? undefined : `health checks (${formatPercent(share, 0)} of the requests)`;
}

/** Returns `part / whole`, or 0 if `whole` is 0. */
export function ratio(part: number, whole: number): number {
  return whole > 0 ? part / whole : 0;
}
