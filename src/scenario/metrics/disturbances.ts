/**
 * Derives the faults, reconfigurations and load changes of a run from their effects, so that the spelling of a schedule does not
 * matter: `for` or an explicit undo, and a `rate` curve or `load` faults.
 */
import { countLeading, valuesOf } from "../../base/index.ts";
import {
  EventKind,
  whyMissed,
  type Cluster,
  type Fault,
  type FaultPayload,
  type Node,
  type Note,
} from "../../cluster/index.ts";
import type { ClientOptions } from "../../workloads/index.ts";

/** Entries of `faults` that steer a run without disturbing the system. */
export const HARMLESS: ReadonlySet<Fault["do"]> = new Set(["reseed", "operation", "deliver", "fire", "sync"]);
/** Entries of `faults` that end other faults. */
const REPAIRS: ReadonlySet<Fault["do"]> = new Set(["restart", "resume", "heal"]);
/** The kinds of notes that show when a fault ends. A continuation must keep them. */
export const FAULT_END_NOTES: ReadonlySet<string> = new Set(["fault-end", "status"]);
/** The time that must lie between a change of the load and the first fault for the two to be separate, µs. */
export const MIN_BASELINE_US = 2_000_000;

/** A fault, a reconfiguration or a change of the load. */
export interface Disturbance {
  /** Identifies a fault; undefined for a `rate` curve. */
  readonly id?: number | undefined;
  /** The JSON of its fault, which repetitions share; undefined for a `rate` curve. */
  readonly key: string | undefined;
  readonly kind: Fault["do"];
  /** The nodes to which it applies; empty if it names none. */
  readonly nodes: readonly number[];
  readonly fromUs: number;
  /** When it ends, which may be after the run; if it never ends, when it has taken full effect. */
  readonly toUs: number;
  readonly isLasting: boolean;
  /** For a reconfiguration or a load reduction that is undone: when it has taken full effect, and when the undo begins. */
  readonly held?: { readonly fromUs: number; readonly toUs: number };
  readonly hadEffect: boolean;
}

/** Returns the disturbances that start by `toUs`. */
export function disturbancesOf(cluster: Cluster, toUs: number): Disturbance[] {
  return allDisturbances(cluster)
    .filter(({ id, fromUs }) => (id === undefined ? fromUs < toUs : fromUs <= toUs))
    .sort((a, b) => a.fromUs - b.fromUs)
    .map((one) =>
      // Until it is undone, a reconfiguration or a load reduction is a lasting change.
      one.held !== undefined && toUs < Math.min(one.held.toUs, cluster.spec.untilUs)
        ? { ...one, toUs: one.held.fromUs, isLasting: true }
        : one,
    );
}

/** The disturbances of runs, with the number of executed and pending events at the time. Each subgraph and stage reads them. */
const derived = new WeakMap<Cluster, { events: number; pending: number; all: readonly Disturbance[] }>();

function allDisturbances(cluster: Cluster): readonly Disturbance[] {
  const [events, pending] = [cluster.events, cluster.kernel.queue.count];
  const known = derived.get(cluster);
  if (known?.events === events && known.pending === pending) return known.all;
  const notes = valuesOf(cluster.notes);
  // A fault that is healed early ends twice, and the first end counts.
  const endsUs = new Map(
    [
      ...notes
        .filter(({ kind }) => kind === "fault-end")
        .map(({ value, timeUs }) => [value, timeUs] as const),
      ...scheduledFaults(cluster).map(({ id, timeUs }) => [id, timeUs] as const),
    ].toReversed(),
  );
  const started = notes.filter(
    ({ fault }) => fault !== undefined && fault.missed === undefined && !HARMLESS.has(fault.fault.do),
  );
  const isSetting = ({ fault }: Note): boolean => fault!.fault.do === "load" || fault!.fault.do === "change";
  const faults = faultsOf(
    cluster,
    started.filter((note) => !isSetting(note)),
    endsUs,
  );
  const steps = [...loadSteps(cluster, started, endsUs), ...changeSteps(cluster, started)];
  const keys = new Map(
    started.filter(isSetting).map(({ value, fault }) => [value, JSON.stringify(fault!.fault)]),
  );
  const changes = settingChanges(steps, faults).map((one) => ({ ...one, key: keys.get(one.id ?? -1) }));
  const all = [...faults, ...changes];
  derived.set(cluster, { events, pending, all });
  return all;
}

/** Returns the faults and fault ends that lie after the end of the run, in time order. */
export function scheduledFaults({
  kernel: { queue },
}: Cluster): { timeUs: number; text: string; id: number; kind: Fault["do"] | undefined }[] {
  return queue
    .waiting((slot) => queue.kind[slot] === EventKind.fault)
    .map((slot) => {
      const { text, id, planned } = queue.payload[slot] as FaultPayload;
      return { timeUs: queue.time[slot]!, text, id, kind: planned?.fault.do };
    });
}

/** Returns the kind of fault that can end a lasting disturbance. */
export function undoKindOf({ kind }: Disturbance): Fault["do"] {
  if (kind === "load" || kind === "change") return kind;
  return kind === "crash" ? "restart" : kind === "pause" ? "resume" : "heal";
}

export function loadOf({ isReplica, spec }: Node): ClientOptions["load"] {
  return isReplica ? undefined : (spec.options as ClientOptions | undefined)?.load;
}

/** A time span in which a rate moves to `perUs`. */
interface Ramp {
  readonly fromUs: number;
  readonly toUs: number;
  readonly perUs: number;
}

/** Returns the time spans in which the `rate` curve of a client rises or falls without interruption, up to the client's `until`. */
export function rampsOf(node: Node): Ramp[] {
  const { rate: curve = [], untilUs = Infinity } = loadOf(node) ?? {};
  const ramps: Ramp[] = [];
  let direction = 0;
  for (let index = 1; index < curve.length; index++) {
    const [[fromUs, before], [toUs, perUs]] = [curve[index - 1]!, curve[index]!];
    const sign = Math.sign(perUs - before);
    if (sign !== 0) ramps.push({ fromUs: sign === direction ? ramps.pop()!.fromUs : fromUs, toUs, perUs });
    direction = sign;
  }
  return ramps.filter(({ fromUs }) => fromUs < untilUs);
}

/** Returns the spec of a node whose `rate` curve lacks the ramps that start at or after `fromUs`. */
export function withoutRamps(node: Node, fromUs: number): Node["spec"] {
  const ramps = rampsOf(node);
  const count = ramps.findIndex((ramp) => ramp.fromUs >= fromUs);
  if (count < 0) return node.spec;
  const load = loadOf(node)!;
  const { toUs = 0, perUs = load.rate![0]![1] } = ramps[count - 1] ?? {};
  const last = load.rate!.findIndex((point) => point[0] >= toUs && point[1] === perUs);
  const rate = load.rate!.slice(0, last + 1);
  return { ...node.spec, options: { ...(node.spec.options as ClientOptions), load: { ...load, rate } } };
}

/** Returns the faults other than `load` and `change`. A repair that ends one is part of that fault. */
function faultsOf(
  cluster: Cluster,
  notes: readonly Note[],
  endsUs: ReadonlyMap<number, number>,
): Disturbance[] {
  const upTimesUs = cluster.nodes.map((): number[] => []);
  for (const { kind, text, node, timeUs } of valuesOf(cluster.notes))
    if (kind === "status" && text === "up") upTimesUs[node]!.push(timeUs);
  const active = new Set(
    [...cluster.network.conditions, ...cluster.nodes.flatMap(({ outages }) => outages)].map(({ id }) => id),
  );
  const faults = notes.map((note): Disturbance => {
    const { fault, nodes, groups } = note.fault!;
    const isOutage = fault.do === "crash" || fault.do === "pause";
    const endUs = Math.min(
      endsUs.get(note.value) ?? Infinity,
      isOutage ? allUpUs(nodes, upTimesUs, note.timeUs) : Infinity,
    );
    return {
      id: note.value,
      key: JSON.stringify(fault),
      kind: fault.do,
      // The last side of an isolation is every other replica.
      nodes: fault.do === "isolate" ? (groups?.slice(0, -1).flat() ?? nodes) : nodes,
      hadEffect: hadEffect(note, cluster),
      fromUs: note.timeUs,
      // A disk stall ends without a note of its own.
      toUs: endUs < Infinity ? endUs : note.timeUs + (fault.do === "disk-stall" ? fault.forUs : 0),
      isLasting: endUs === Infinity && active.has(note.value),
    };
  });
  const repairedUs = new Set(faults.filter(({ fromUs, toUs }) => toUs > fromUs).map(({ toUs }) => toUs));
  return faults.filter(({ kind, fromUs }) => !REPAIRS.has(kind) || !repairedUs.has(fromUs));
}

/** Returns the time by which all the nodes have come up after `fromUs`; Infinity if one has not. */
function allUpUs(
  nodes: readonly number[],
  upTimesUs: readonly (readonly number[])[],
  fromUs: number,
): number {
  return nodes.reduce((lastUs, node) => {
    const timesUs = upTimesUs[node]!;
    return Math.max(
      lastUs,
      timesUs[countLeading(timesUs.length, (index) => timesUs[index]! <= fromUs)] ?? Infinity,
    );
  }, fromUs);
}

function hadEffect(note: Note, cluster: Cluster): boolean {
  const { fault, nodes } = note.fault!;
  const isClockFault = fault.do === "clock-step" || fault.do === "clock-drift";
  if (isClockFault && nodes.every((id) => cluster.nodes[id]!.program.ignoresWallClock === true)) return false;
  return whyMissed(cluster, note) === undefined;
}

/** A rate per µs, or the JSON of another setting. */
type Value = number | string | undefined;

/** One setting of one node gets a new value. */
interface Step {
  /** The steps of one fault, of its end, or of one ramp of a client group have the same cause. */
  readonly cause: string;
  readonly id: number | undefined;
  readonly kind: "load" | "change";
  readonly node: number;
  readonly setting: string;
  readonly initial: Value;
  readonly value: Value;
  readonly fromUs: number;
  readonly toUs: number;
}

function changeSteps({ nodes }: Cluster, notes: readonly Note[]): Step[] {
  return notes.flatMap(({ fault: note, value: id, timeUs }) => {
    const { fault, nodes: targets } = note!;
    if (fault.do !== "change") return [];
    return targets.flatMap((node) =>
      Object.entries(fault.settings)
        .filter(([setting]) => nodes[node]!.program.changes?.includes(setting))
        .map(([setting, value]) => ({
          cause: `${id}`,
          id,
          kind: "change" as const,
          node,
          setting,
          initial: JSON.stringify((nodes[node]!.spec.options as Record<string, unknown>)[setting]),
          value: JSON.stringify(value),
          fromUs: timeUs,
          toUs: timeUs,
        })),
    );
  });
}

/** Returns the steps of each client's rate. The latest `load` fault that is in force replaces the earlier ones and the curve. */
function loadSteps({ nodes }: Cluster, notes: readonly Note[], endsUs: ReadonlyMap<number, number>): Step[] {
  type Source = Ramp & { readonly id?: number };
  const loads = new Map<number, Source[]>();
  for (const { fault: note, value: id, timeUs } of notes) {
    const { fault, nodes: targets } = note!;
    if (fault.do !== "load") continue;
    const clients = targets.filter((node) => nodes[node]!.program.onLoad !== undefined);
    const load = { id, fromUs: timeUs, toUs: timeUs + fault.overUs, perUs: fault.perUs / clients.length };
    for (const node of clients) (loads.get(node) ?? loads.set(node, []).get(node)!).push(load);
  }
  // The same rate can be divided among clients in several ways, with different rounding errors.
  const round = (perUs: number): number => Number(perUs.toPrecision(12));
  return nodes.flatMap((node) => {
    const events = [...rampsOf(node), ...(loads.get(node.id) ?? [])]
      .flatMap((source: Source) => {
        const endUs = source.id === undefined ? undefined : endsUs.get(source.id);
        const start = { source, timeUs: source.fromUs, isEnd: false };
        return endUs === undefined ? [start] : [start, { source, timeUs: endUs, isEnd: true }];
      })
      .sort((a, b) => a.timeUs - b.timeUs);
    const initial = loadOf(node)?.rate?.[0]![1] ?? 0;
    const inForce: Source[] = [{ fromUs: 0, toUs: 0, perUs: initial }];
    return events.flatMap(({ source, timeUs, isEnd }): Step[] => {
      const before = inForce.at(-1);
      if (isEnd) inForce.splice(inForce.lastIndexOf(source), 1);
      else if (source.id === undefined) inForce[0] = source;
      else inForce.push(source);
      const current = inForce.at(-1)!;
      if (current === before) return [];
      return [
        {
          cause: `${source.id ?? node.spec.group ?? ""} ${timeUs} ${current.perUs}`,
          id: source.id,
          kind: "load",
          node: node.id,
          setting: "rate",
          initial: round(initial),
          value: round(current.perUs),
          fromUs: timeUs,
          toUs: Math.max(timeUs, current.toUs),
        },
      ];
    });
  });
}

/** A step that has moved a setting away from `before`, and the step that has moved it back, if any. */
interface Excursion {
  readonly step: Step;
  readonly before: Value;
  undo?: Step;
}

/** Pairs the steps of each setting, which must be in time order, with those that undo them. */
function settingChanges(steps: readonly Step[], faults: readonly Disturbance[]): Omit<Disturbance, "key">[] {
  const firstFaultUs = faults.find((one) => one.hadEffect)?.fromUs ?? Infinity;
  const open = new Map<string, Excursion[]>();
  const byCause = new Map<string, Excursion[]>();
  for (const step of steps) {
    const key = `${step.node} ${step.setting}`;
    const stack = open.get(key) ?? open.set(key, []).get(key)!;
    const index = stack.findIndex((excursion) => isUndoneBy(step, excursion, firstFaultUs));
    if (index >= 0) for (const undone of stack.splice(index)) undone.undo = step;
    const before = stack.length === 0 ? step.initial : stack.at(-1)!.step.value;
    if (step.value === before && index >= 0) continue;
    // A step that does not change the value is an excursion of zero length, so no later step has to undo it.
    const excursion = { step, before, ...(step.value === before && { undo: step }) };
    if (excursion.undo === undefined) stack.push(excursion);
    (byCause.get(step.cause) ?? byCause.set(step.cause, []).get(step.cause)!).push(excursion);
  }
  return Array.from(byCause.values(), toDisturbance);
}

/** Whether a step restores the value from before an excursion, or moves a rate past it. */
function isUndoneBy({ value, fromUs, id }: Step, { step, before }: Excursion, firstFaultUs: number): boolean {
  if (typeof value !== "number") return value === before;
  if (!isRise({ step, before })) return value >= (before as number);
  // Shedding load after a fault does not turn the warm-up before that fault into a burst.
  const isWarmUp = step.toUs + MIN_BASELINE_US <= firstFaultUs && firstFaultUs <= fromUs;
  return isWarmUp ? value === before && (value > 0 || id === step.id) : value <= (before as number);
}

function isRise({ step, before }: Excursion): boolean {
  return typeof step.value === "number" && step.value > (before as number);
}

function toDisturbance(excursions: readonly Excursion[]): Omit<Disturbance, "key"> {
  const { id, kind, fromUs, toUs } = excursions[0]!.step;
  const nodes = Array.from(new Set(excursions.map(({ step }) => step.node)));
  const common = { id, kind, nodes, fromUs, hadEffect: excursions.some(({ step, undo }) => undo !== step) };
  if (excursions.some(({ undo }) => undo === undefined)) return { ...common, toUs, isLasting: true };
  const last = excursions.map(({ undo }) => undo!).reduce((a, b) => (b.toUs > a.toUs ? b : a));
  const ended = { ...common, toUs: last.toUs, isLasting: false };
  return excursions.some(isRise)
    ? ended
    : { ...ended, held: { fromUs: Math.min(toUs, last.fromUs), toUs: last.fromUs } };
}
