/**
 * Determines when a run's faults, reconfigurations and load changes (together, "disturbances") start and end. The times
 * come from how the state of the system changed, not from how the scenario is written, so equivalent scenarios give the
 * same result. For example, a fault may end through `for` or an explicit undo. Load may change through a `rate` curve,
 * `load` faults or a client group with `from` and `until`.
 */
import { addToGroup, isSimilarRate, medianRate, rateAt, valuesOf } from "../../../base/index.ts";
import {
  partsOfSettings,
  valueOfPart,
  type SettingPart,
  EventKind,
  explainSkippedFault,
  type Cluster,
  type Fault,
  type FaultPayload,
  type Node,
  type Note,
  type PlannedFault,
} from "../../../runtime/index.ts";
import { REQUEST_BIN_US } from "../../../metrics/index.ts";
import type { ClientOptions, ClientState } from "../../../workloads/index.ts";
import { faultPeriods, isRepair, type FaultPeriod, type Target } from "./fault-periods.ts";
import { loadOf } from "./load-plan.ts";
import { findSubgraphs, isIn } from "./outages.ts";
import { PHASE_NOTES } from "./replica-history.ts";
import { requestLog } from "../request-log.ts";

/**
 * The kinds of `faults` entries that are not really faults. They only steer the simulation, for example by changing the
 * random seed or starting a client operation.
 */
export const HARMLESS_FAULTS: ReadonlySet<Fault["do"]> = new Set([
  "reseed",
  "operation",
  "deliver",
  "fire-timer",
  "sync",
]);
/**
 * The kinds of annotations that show when a fault ended and how roles and replica sets changed. The extra simulations of the
 * recovery analysis, such as continuing a run past its end, omit most annotations but must record these.
 */
export const RECOVERY_NOTES: ReadonlySet<string> = new Set([
  "fault-end",
  "status",
  "role",
  ...PHASE_NOTES,
  "desired-replicas",
]);
/**
 * A new request rate counts as the normal load only if it is reached at least this long before the first fault. A later
 * load change is treated like a fault: the system must recover from it.
 */
export const MIN_BASELINE_US = 2_000_000;
/**
 * A load increase that starts early in the run is a warm-up, which defines the normal load. "Early" means no later than
 * this fraction of the first fault's start time, such as by 10s if the fault starts at 40s.
 */
const EARLY_FRACTION = 1 / 4;
/** In a `rate` curve with at least this many small rises and falls, those are normal traffic. */
const MIN_FLUCTUATING_RAMPS = 3;

/**
 * A fault, reconfiguration or load change. If the targets of one `faults` entry are repaired at different times, the
 * entry yields one disturbance for each of these times.
 */
export interface Disturbance {
  /**
   * The ID of the fault that caused this disturbance. Undefined for load changes that do not come from `faults`: a
   * change in a client's `rate` curve, or a client group that starts on top of existing load.
   */
  readonly id?: number | undefined;
  /**
   * The `faults` entries that this object represents. There are several if overlapping entries were merged, such as two
   * crashes of one node. Not set for `load` and `reconfigure`.
   */
  readonly entries?: FaultPeriod["entries"];
  /**
   * The fault serialized as JSON. All occurrences of a repeating fault (`every`) have the same key. Undefined for a
   * load change that does not come from `faults`, such as a change in a client's `rate` curve.
   */
  readonly key: string | undefined;
  /** `scale`, `deploy` and `reshard` faults have the kind `reconfigure`. */
  readonly kind: Fault["do"];
  /**
   * The fault as defined in the scenario. Undefined for a load change that does not come from `faults`, such as a
   * change in a client's `rate` curve.
   */
  readonly fault?: Fault;
  /**
   * The faults to schedule in place of the original `faults` entry when the scenario is simulated again with some
   * faults omitted. Set only if this object differs from the entry as written.
   *
   * For example, an entry crashes n1 and n2, which restart at different times. The object for n1 then has a plan that
   * crashes only n1.
   */
  readonly plan?: readonly PlannedFault[];
  /** For an admin command, the nodes in its `target`. */
  readonly commandTargets?: readonly number[];
  /** The affected nodes. Empty if the disturbance names none. */
  readonly nodes: readonly number[];
  readonly fromUs: number;
  /** The end time, which may be after the run. For a permanent disturbance, the time at which it takes full effect. */
  readonly toUs: number;
  readonly isLasting: boolean;
  readonly isEndHidden?: FaultPeriod["isEndHidden"];
  /**
   * For a load change, the request rate added to each client, which is negative for a reduction. Omitted if the load
   * changes because a client group starts sending partway through the run.
   */
  readonly addedRates?: readonly { readonly node: number; readonly perUs: number }[];
  /**
   * The time span in which a temporary reconfiguration or a temporarily reduced request rate is fully in effect,
   * excluding any gradual ramp. Such a change may fix a problem, so recovery can be measured from the start of this
   * span. Not set for a load increase. Also set for a fault that a controller repairs.
   */
  readonly activeSpan?: { readonly fromUs: number; readonly toUs: number };
  /** Set if a controller ended the disturbance, as a probe does by killing a paused replica, or a rule by a rollback. */
  readonly isRepaired?: true;
  /**
   * For a reconfiguration or load change, the fault IDs of the earlier changes that this change undoes or overrides.
   */
  readonly replaces?: readonly (number | undefined)[];
  readonly hadEffect: boolean;
  /** Whether this is the action of a rule or controller. Set only by `disturbancesWithActions`. */
  readonly isAction?: boolean;
}

/** Returns the faults, reconfigurations and load changes that start by `toUs`. */
export function disturbancesOf(cluster: Cluster, toUs: number): Disturbance[] {
  return derive(cluster)
    .all.filter(({ id, fromUs }) => (id === undefined ? fromUs < toUs : fromUs <= toUs))
    .sort((a, b) => a.fromUs - b.fromUs)
    .map((one) =>
      one.activeSpan !== undefined && toUs < Math.min(one.activeSpan.toUs, cluster.spec.untilUs)
        ? beforeUndo(one)
        : one,
    );
}

/**
 * Like `disturbancesOf` for a whole run, but also returns the actions of rules and controllers. The recovery verdict
 * treats these as a part of the system, but they change its state as faults do.
 */
export function disturbancesWithActions(cluster: Cluster): Disturbance[] {
  const { untilUs } = cluster.spec;
  const actions = new Set<number | undefined>(
    valuesOf(cluster.notes).flatMap(({ fault, value }) => (fault?.issuer === undefined ? [] : value)),
  );
  if (actions.size === 0) return disturbancesOf(cluster, untilUs);
  return findDisturbances(cluster, true)
    .all.filter(({ fromUs }) => fromUs < untilUs)
    .map((one) => ({ ...one, isAction: actions.has(one.id) }))
    .sort((a, b) => a.fromUs - b.fromUs);
}

/**
 * Returns a temporary reconfiguration or load reduction as it looks before it is reverted, that is, as a permanent
 * change. This is used when the analysis ends before the change is reverted, or when recovery is measured from the time
 * at which the change took effect.
 */
export function beforeUndo(one: Disturbance): Disturbance {
  return { ...one, toUs: one.activeSpan!.fromUs, isLasting: true };
}

/**
 * Returns the spec of a run without the `excluded` faults, reconfigurations and load changes.
 *
 * Load changes that the workload defines, such as a rise in a `rate` curve or an extra client group that starts late,
 * cannot be removed individually. For example, if the rate changes at 10s, 20s and 30s, excluding the change at 20s
 * also removes the change at 30s.
 */
export function withoutDisturbances(
  cluster: Cluster,
  excluded: readonly Pick<Disturbance, "fromUs" | "key">[],
): Cluster["spec"] {
  const { spec } = cluster;
  const { all, surges, replaced } = derive(cluster);
  const entries = new Set(excluded.map(({ fromUs, key }) => `${fromUs} ${key}`));
  const rampUs = excluded.reduce(
    (us, one) => (one.key === undefined ? Math.min(us, one.fromUs) : us),
    Infinity,
  );
  const isKept = ({ atUs, fault }: PlannedFault): boolean => {
    const entry = `${atUs} ${JSON.stringify(fault)}`;
    return !entries.has(entry) && !replaced.has(entry);
  };
  // A `load` fault that starts early in the run only sets the usual request rate. What disturbs the system is the rate
  // change when that fault expires. To exclude that change, keep the fault but drop its duration, so that it never
  // expires.
  const withoutEnd = (planned: PlannedFault): PlannedFault => {
    const { atUs, fault } = planned;
    if (fault.do !== "load" || fault.forUs === undefined) return planned;
    const { forUs, ...lasting } = fault;
    return entries.has(`${atUs + forUs} ${JSON.stringify(fault)}`) ? { ...planned, fault: lasting } : planned;
  };
  const parts = all.flatMap(({ fromUs, key, plan = [] }) => (entries.has(`${fromUs} ${key}`) ? [] : plan));
  return {
    ...spec,
    faults: [...spec.faults.filter(isKept).map(withoutEnd), ...parts],
    drawnFaults: spec.drawnFaults?.filter(isKept) ?? [],
    nodes: withoutRateChanges(cluster, rampUs, surges),
  };
}

/**
 * Returns the node specs without the load changes that start at or after `fromUs`. Removes the rises and falls in
 * `rate` curves, and silences the extra client groups listed in `surges`.
 */
export function withoutRateChanges(
  cluster: Cluster,
  fromUs: number,
  surges: readonly Disturbance[],
): Cluster["spec"]["nodes"] {
  const silent = new Set(surges.flatMap((one) => (one.fromUs >= fromUs ? one.nodes : [])));
  return cluster.nodes.map((node) =>
    silent.has(node.id)
      ? { ...node.spec, options: { ...(node.spec.options as ClientOptions), limit: 0 } }
      : withoutRamps(node, fromUs),
  );
}

/**
 * Returns the surges. A surge is a client group that starts sending while other clients are already sending, and
 * therefore counts as a load change.
 */
export function surgesOf(cluster: Cluster): readonly Disturbance[] {
  return derive(cluster).surges;
}

/** Returns the time spans from time 0 until the spare nodes (`initiallyDown`) start. */
export function sparePeriodsOf(cluster: Cluster): readonly FaultPeriod[] {
  return derive(cluster).sparePeriods;
}

interface Derived {
  readonly all: readonly Disturbance[];
  readonly sparePeriods: readonly FaultPeriod[];
  /** The load changes caused by a client group that starts sending while other clients are already sending. */
  readonly surges: readonly Disturbance[];
  /**
   * The `faults` entries to drop when the scenario is simulated again with some faults omitted, because the faults in
   * `Disturbance.plan` take their place. Each string has the form "<start time> <fault as JSON>".
   */
  readonly replaced: ReadonlySet<string>;
}

/**
 * Caches the faults, reconfigurations and load changes of each run, which the recovery analysis reads many times. Each
 * entry stores the run's counts of executed and pending events, and is recomputed if either count has changed since it
 * was stored.
 */
const derived = new WeakMap<Cluster, Derived & { events: number; pending: number }>();

function derive(cluster: Cluster): Derived {
  const [events, pending] = [cluster.events, cluster.kernel.queue.count];
  const known = derived.get(cluster);
  if (known?.events === events && known.pending === pending) return known;
  const result = { events, pending, ...findDisturbances(cluster, false) };
  derived.set(cluster, result);
  return result;
}

function findDisturbances(cluster: Cluster, includesActions: boolean): Derived {
  const notes = valuesOf(cluster.notes);
  // Map each fault's ID to its end time. A fault that is healed early has two end times: the time of the `heal`, and
  // the time at which its duration (`for`) expires. A Map keeps the last value for a key, so reverse the entries to
  // keep the earlier time.
  const endsUs = new Map(
    [
      ...notes
        .filter(({ kind }) => kind === "fault-end")
        .map(({ value, timeUs }) => [value, timeUs] as const),
      ...scheduledFaults(cluster).map(({ id, timeUs }) => [id, timeUs] as const),
    ].toReversed(),
  );
  const started = notes.filter(
    ({ fault }) =>
      fault !== undefined &&
      fault.missed === undefined &&
      (includesActions || fault.issuer === undefined) &&
      !HARMLESS_FAULTS.has(fault.fault.do),
  );
  const isSetting = ({ fault }: Note): boolean =>
    ["load", "reconfigure", "scale", "deploy", "reshard"].includes(fault!.fault.do);
  const spares = started.find((note) => isInitialCrash(note, cluster));
  const sparePeriods = spares === undefined ? [] : faultPeriods(cluster, notes, [spares], endsUs);
  const faultNotes = started.filter(
    (note) => note !== spares && !isSetting(note) && !isRepair(note.fault!.fault, cluster),
  );
  const isRepairTime = findRepairTimes(cluster, notes, started);
  const faults = faultPeriods(cluster, notes, faultNotes, endsUs)
    .map((period) => fromPeriod(period, cluster))
    .map((one): Disturbance => {
      const { fromUs, toUs } = one;
      return toUs > fromUs && isRepairTime(toUs)
        ? { ...one, activeSpan: { fromUs, toUs }, isRepaired: true }
        : one;
    })
    .sort((a, b) => a.fromUs - b.fromUs);
  const isStarted = new Set(started);
  const isUndo = ({ fault }: Note): boolean =>
    fault?.issuer !== undefined &&
    fault.missed === undefined &&
    ["deploy", "reconfigure"].includes(fault.fault.do);
  const steps = [
    ...loadSteps(cluster, started, endsUs),
    ...changeSteps(
      cluster,
      notes.filter((note) => isStarted.has(note) || isUndo(note)),
      isStarted,
    ),
  ];
  const settings = new Map(started.filter(isSetting).map((note) => [note.value, note]));
  const firstFaultUs = faults.find((one) => one.hadEffect)?.fromUs ?? Infinity;
  const hasBackgroundLoad = overBackground(cluster, steps);
  // Ignore a burst of requests that is the only traffic in the system. Such a burst is the workload itself, so there is
  // no normal load to return to.
  const changes = settingChanges(steps, firstFaultUs).flatMap((excursions) =>
    fromExcursions(excursions, settings.get(excursions[0]!.step.id ?? -1), cluster).filter(
      (one) =>
        one.isLasting ||
        one.kind !== "load" ||
        excursions.some(({ before }) => before !== 0) ||
        hasBackgroundLoad(one),
    ),
  );
  const surges = loadWindows(cluster).filter(
    (one) =>
      (one.isLasting ? one.fromUs >= firstFaultUs : !isWarmUp(one.fromUs, one.toUs, firstFaultUs)) &&
      hasBackgroundLoad(one),
  );
  const whole = new Set(faults.filter(({ plan }) => plan === undefined).map(({ id }) => id));
  const replaced = [
    ...faultNotes.filter(({ value }) => !whole.has(value)),
    ...changes.filter(({ plan }) => plan !== undefined).map(({ id }) => settings.get(id!)!),
  ].map(({ timeUs, fault }) => `${timeUs} ${JSON.stringify(fault!.fault)}`);
  return {
    all: [...faults, ...changes, ...surges, ...spareStarts(sparePeriods, notes, faults)],
    sparePeriods,
    surges,
    replaced: new Set(replaced),
  };
}

/**
 * Returns a function that tests whether a fault that ends at a given time was ended by a controller. That is the case
 * if no scheduled fault starts or expires at that time.
 */
function findRepairTimes(
  { nowUs }: Cluster,
  notes: readonly Note[],
  scheduled: readonly Note[],
): (us: number) => boolean {
  if (!notes.some(({ kind, fault }) => kind === "replica" || fault?.issuer !== undefined)) return () => false;
  const scheduledUs = new Set(
    scheduled.flatMap(({ fault: note, timeUs }) => [
      timeUs,
      timeUs + ("forUs" in note!.fault ? (note!.fault.forUs ?? 0) : 0),
    ]),
  );
  return (us) => us <= nowUs && !scheduledUs.has(us);
}

/**
 * Returns whether a recorded fault is the crash at time 0 that implements `initiallyDown`. That crash is the initial state of the
 * run, not a fault.
 */
function isInitialCrash({ fault, timeUs }: Note, { nodes }: Cluster): boolean {
  return timeUs === 0 && fault?.fault.do === "crash" && fault.nodes.every((id) => nodes[id]!.spec.isSpare);
}

/**
 * Treats starting a spare node (`initiallyDown`) as a permanent reconfiguration, and returns a `Disturbance` for each
 * `restart` fault that does so. Skips a `restart` that also brings back a crashed node, because the analysis already
 * measures recovery from that time, as the end of the crash.
 */
function spareStarts(
  periods: readonly FaultPeriod[],
  notes: readonly Note[],
  faults: readonly Disturbance[],
): Disturbance[] {
  return periods.flatMap(({ targets, toUs }) => {
    const nodes = targets.map(([node]) => node);
    const restarts = notes.filter(({ fault, timeUs }) => timeUs === toUs && fault?.fault.do === "restart");
    return restarts.flatMap(({ fault: note, value: id }): Disturbance[] => {
      const { fault, nodes: named } = note!;
      const own = nodes.filter((node) => named.includes(node));
      const endsCrash = faults.some(
        (one) =>
          one.kind === "crash" &&
          one.toUs === toUs &&
          !one.isLasting &&
          one.nodes.some((node) => named.includes(node)),
      );
      if (toUs === 0 || own.length === 0 || endsCrash) return [];
      const key = JSON.stringify(fault);
      return [
        { id, key, kind: "restart", fault, nodes: own, fromUs: toUs, toUs, isLasting: true, hadEffect: true },
      ];
    });
  });
}

/** Returns the faults and fault ends that are scheduled after the end of the run, in time order. */
export function scheduledFaults({
  kernel: { queue },
}: Cluster): { timeUs: number; text: string; id: number; fault: Fault | undefined }[] {
  return queue
    .pendingSlots((slot) => queue.kind[slot] === EventKind.fault)
    .map((slot) => {
      const { text, id, planned } = queue.payload[slot] as FaultPayload;
      return { timeUs: queue.time[slot]!, text, id, fault: planned?.fault };
    });
}

/**
 * Returns whether the fault `later` can undo a permanent disturbance, as a `restart` undoes a crash or a speedup undoes
 * a slowdown.
 */
export function canUndo(later: Fault, { kind, fault }: Disturbance, cluster: Cluster): boolean {
  if (kind === "load" || kind === "reconfigure") return later.do === (fault?.do ?? kind);
  if (kind === "crash" || kind === "pause") return later.do === (kind === "crash" ? "restart" : "resume");
  if (kind === "restart") return later.do === "crash";
  if (kind === "admin") return later.do === kind && isRepair(later, cluster);
  if (fault!.do === "clock-step") return later.do === "clock-step" && later.byUs * fault.byUs < 0;
  if (later.do !== kind) return later.do === "heal";
  return "factor" in later && "factor" in fault!
    ? (later.factor - 1) * (fault.factor - 1) < 0
    : kind === "clock-drift";
}

/**
 * A change in a client's request rate. The rate moves gradually from its old value at `fromUs` to `perUs` requests per
 * microsecond at `toUs`. The change is instant if the two times are equal.
 */
interface Ramp {
  readonly fromUs: number;
  readonly toUs: number;
  readonly perUs: number;
}

/** Returns the time spans in which a client's `rate` curve rises or falls continuously, up to the client's `until`. */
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

/**
 * Returns the ramps of a client's `rate` curve that count as load changes. Recorded traffic never stops fluctuating, so
 * a curve with several small ramps changes the load only where it leaves a band around its current level.
 */
function loadChangesOf(node: Node): Ramp[] {
  const ramps = rampsOf(node);
  const curve = loadOf(node)?.rate ?? [];
  // Handwritten bursts have periods of constant load between them.
  const small = ramps.filter(({ fromUs, perUs }, at) => {
    const previous = ramps[at - 1] ?? { toUs: curve[0]![0], perUs: curve[0]![1] };
    return fromUs === previous.toUs && isSimilarRate(perUs, previous.perUs);
  });
  if (small.length < MIN_FLUCTUATING_RAMPS) return ramps;
  // The first point can be an extreme of the fluctuation.
  const median = medianRate(curve);
  const levelOf = (perUs: number): number => (isSimilarRate(perUs, median) ? median : perUs);
  let level = levelOf(curve[0]![1]);
  return ramps.filter(({ perUs }) => {
    if (isSimilarRate(perUs, level)) return false;
    level = levelOf(perUs);
    return true;
  });
}

/**
 * Returns a node's spec with its `rate` curve cut off before the first rise or fall that starts at or after `fromUs`.
 * The request rate stays constant from there on.
 */
function withoutRamps(node: Node, fromUs: number): Node["spec"] {
  const ramps = loadChangesOf(node);
  const count = ramps.findIndex((ramp) => ramp.fromUs >= fromUs);
  if (count < 0) return node.spec;
  const load = loadOf(node)!;
  const { toUs = 0, perUs = load.rate![0]![1] } = ramps[count - 1] ?? {};
  const last = load.rate!.findIndex((point) => point[0] >= toUs && point[1] === perUs);
  const rate = load.rate!.slice(0, last + 1);
  return { ...node.spec, options: { ...(node.spec.options as ClientOptions), load: { ...load, rate } } };
}

/**
 * Returns an entry for each client group that starts sending after time 0, since that raises the request rate. The
 * entry lasts until the group stops sending, and is marked permanent if the group never stops.
 */
function loadWindows(cluster: Cluster): Disturbance[] {
  const late = cluster.nodes.filter((node) => (loadOf(node)?.fromUs ?? 0) > 0);
  return Array.from(Map.groupBy(late, ({ spec }) => spec.group).values()).flatMap((group) => {
    const { fromUs } = loadOf(group[0]!)!;
    const toUs = group.reduce((us, node) => Math.max(us, loadEndUs(node, cluster)), 0);
    if (toUs <= fromUs) return [];
    const nodes = group.map(({ id }) => id);
    const isLasting = toUs === Infinity;
    const common = { key: undefined, kind: "load", nodes, fromUs, isLasting, hadEffect: true } as const;
    return { ...common, toUs: isLasting ? fromUs : toUs };
  });
}

/**
 * Returns the time at which a client stops sending. This is its `until` or, if it has reached its operation limit, the
 * time of its group's last request.
 */
function loadEndUs(node: Node, cluster: Cluster): number {
  const { untilUs = Infinity } = loadOf(node)!;
  if ((node.state as ClientState | undefined)?.drawn !== (node.spec.options as ClientOptions).limit)
    return untilUs;
  const series =
    requestLog(cluster)
      .get(node.spec.group ?? "")
      ?.values() ?? [];
  const lastUs = Math.max(0, ...Array.from(series, ({ byStart }) => byStart.timesUs.at(-1) ?? 0));
  return Math.min(untilUs, lastUs + REQUEST_BIN_US);
}

/**
 * Returns a function that tests whether a burst of requests comes on top of ongoing traffic, as opposed to being the
 * only traffic. There is ongoing traffic if some client meets both conditions:
 *
 * - It is in the same connected component of the call graph as the burst's clients.
 * - It starts sending before the burst and stops after it.
 */
function overBackground(cluster: Cluster, steps: readonly Step[]): (burst: Disturbance) => boolean {
  const { nodes } = cluster;
  const lastRates = new Map(steps.map(({ node, value }) => [node, value]));
  let subgraphs: Set<string>[] | undefined;
  return ({ nodes: [first], fromUs, toUs }) => {
    const names = (subgraphs ??= findSubgraphs(nodes)).find((one) => isIn(nodes[first!]!, one));
    return nodes.some((node) => {
      const load = loadOf(node);
      if (load === undefined || load.fromUs >= fromUs || loadEndUs(node, cluster) <= toUs) return false;
      const { rate } = load;
      const isActive = rate === undefined || lastRates.get(node.id) !== 0 || rateAt(rate, fromUs - 1) > 0;
      return isActive && isIn(node, names);
    });
  };
}

/**
 * Returns whether a load increase is a warm-up. It must reach its full rate (at `establishedUs`) well before the first
 * fault, and last at least until that fault starts.
 */
function isWarmUp(establishedUs: number, endUs: number, firstFaultUs: number): boolean {
  return establishedUs + MIN_BASELINE_US <= firstFaultUs && firstFaultUs <= endUs;
}

function fromPeriod(period: FaultPeriod, cluster: Cluster): Disturbance {
  const { note, fault, targets, fromUs, toUs, isEndHidden, isWholeEntry, entries } = period;
  const { nodes, groups } = note.fault!;
  const isAlwaysHidden = isEndHidden === true && toUs === fromUs;
  const plan = isAlwaysHidden ? [] : isWholeEntry ? undefined : planOf(period, cluster);
  const ids = (part: readonly (number | undefined)[]): number[] =>
    Array.from(new Set(part))
      .filter((id) => id !== undefined)
      .sort((a, b) => a - b);
  const affected = ids(fault.do === "admin" ? targets.map(([node]) => node) : targets.flat());
  return {
    id: note.value,
    entries,
    key: JSON.stringify(plan?.map((one) => one.fault) ?? fault),
    kind: fault.do,
    fault,
    ...(plan && { plan }),
    ...(fault.do === "admin" && { commandTargets: ids(targets.map(([, about]) => about)) }),
    // The last group of an `isolate` fault holds the replicas that were not isolated, so leave it out.
    nodes: fault.do === "isolate" ? groups!.slice(0, -1).flat() : targets.length > 0 ? affected : nodes,
    hadEffect: !isAlwaysHidden && entries.some((one) => hadEffect(one.note, cluster)),
    fromUs,
    toUs: toUs < Infinity ? toUs : fromUs,
    isLasting: toUs === Infinity,
    ...(isEndHidden && { isEndHidden }),
  };
}

/**
 * Returns the faults to schedule in a rerun so that they affect exactly the targets and time span of one `FaultPeriod`.
 *
 * An `admin` fault, which sends an operator command such as "drain", gets no duration. It lasts until another `faults`
 * entry sends the opposite command, such as "ready".
 */
function planOf({ fault, targets, fromUs, toUs }: FaultPeriod, cluster: Cluster): PlannedFault[] {
  const { forUs: _, ...lasting } = { forUs: undefined, ...fault };
  const timed = (toUs < Infinity ? { ...lasting, forUs: toUs - fromUs } : lasting) as Fault;
  if (targets.length === 0) return [{ atUs: fromUs, fault: timed }];
  const names = (part: readonly Target[], index: 0 | 1): string[] =>
    part.flatMap((target) => (target[index] === undefined ? [] : cluster.nameOf(target[index])));
  if (fault.do === "admin" || fault.do === "slow-link")
    return Array.from(new Set(targets.map(([node]) => node)), (node) => {
      const own = [cluster.nameOf(node)];
      const others = names(
        targets.filter((target) => target[0] === node),
        1,
      );
      const part =
        fault.do === "admin" ? { ...fault, nodes: own, target: others } : { ...timed, from: own, to: others };
      return { atUs: fromUs, fault: part };
    });
  const nodes = names(targets, 0);
  if (fault.do !== "clock-step") return [{ atUs: fromUs, fault: { ...timed, nodes } as Fault }];
  return [
    { atUs: fromUs, fault: { ...fault, nodes } },
    { atUs: toUs, fault: { ...fault, nodes, byUs: -fault.byUs } },
  ].filter(({ atUs }) => atUs < Infinity);
}

function hadEffect(note: Note, cluster: Cluster): boolean {
  const { fault, nodes } = note.fault!;
  const isClockFault = fault.do === "clock-step" || fault.do === "clock-drift";
  if (isClockFault && nodes.every((id) => cluster.nodes[id]!.program.timing?.ignoresWallClock === true))
    return false;
  return explainSkippedFault(cluster, note) === undefined;
}

/**
 * The value of a node's setting: a number for a client's request rate per microsecond, or a JSON string for an option
 * that `reconfigure` changes.
 */
type Value = number | string | undefined;

/** A change to one setting of one node. */
interface Step {
  /** Whether a controller made the change. It can undo a scheduled change, but is no disturbance itself. */
  readonly isAutomatic?: boolean;
  /**
   * Identifies the event that changed the setting: the start of a fault, the end of a fault, or one rise or fall in a
   * client group's `rate` curve.
   */
  readonly cause: string;
  readonly id: number | undefined;
  readonly kind: "load" | "reconfigure";
  readonly node: number;
  readonly setting: string;
  readonly initial: Value;
  readonly value: Value;
  readonly fromUs: number;
  readonly toUs: number;
  /** Whether the node was down or paused and did not apply the step, so that the setting is unchanged. */
  readonly isUnapplied?: boolean;
  /** Whether the node has no replica. The step still undoes earlier ones, together with those of the other replicas. */
  readonly isVacant?: boolean;
  /** Whether the step is a deployment that has not replaced all replicas, and therefore undoes no earlier one. */
  readonly isPartial?: boolean;
}

function changeSteps(
  { nodes, members }: Cluster,
  notes: readonly Note[],
  started: ReadonlySet<Note>,
): Step[] {
  const deployments = Map.groupBy(notes, ({ fault }) =>
    fault!.fault.do === "deploy" ? fault!.fault.system : "",
  );
  const nextDeployments = new Map(
    Array.from(deployments.values()).flatMap((own) => own.map((one, at) => [one, own[at + 1]] as const)),
  );
  return notes.flatMap((one) => {
    const { fault: note, value: id, timeUs } = one;
    const { fault, nodes: targets } = note!;
    const isAutomatic = !started.has(one);
    const common = {
      cause: `${id}`,
      id,
      kind: "reconfigure",
      fromUs: timeUs,
      toUs: timeUs,
      isAutomatic,
    } as const;
    if (fault.do === "scale" || fault.do === "deploy") {
      // Reserved nodes that never had a replica are omitted, because there can be thousands.
      const replicas = nodes
        .filter(({ spec }) => spec.group === fault.system)
        .filter((node, at) => at === 0 || !node.isUnused);
      // A rollback undoes a deployment, and a `scale` undoes another unless an autoscaler can act in between.
      const { version, isAutoscaled } = replicas[0]!.spec.slot!;
      // A rollback that is paused or stuck restores nothing. Neither does a shadow, or a canary that its controller aborts.
      const next = nextDeployments.get(one)?.fault;
      const isPartial =
        fault.do === "deploy" &&
        ("shadow" in fault.strategy ||
          (next === undefined
            ? members
                .get(fault.system)!
                .nodes.some((node) => nodes[node]!.spec.slot!.version !== fault.version)
            : next.issuer !== undefined && nodes[next.issuer]!.program.controller !== undefined));
      const [initial, value] =
        fault.do === "deploy"
          ? [version, `${fault.version}${isPartial ? " in part" : ""}`]
          : [
              `${replicas.filter(({ spec }) => spec.slot!.isInitial).length}`,
              `${fault.replicas}${isAutoscaled ? ` by fault ${id}` : ""}`,
            ];
      return replicas.map((node): Step => ({
        ...common,
        node: node.id,
        setting: fault.do,
        initial,
        value,
        isPartial,
      }));
    }
    if (fault.do === "reshard")
      return targets.map((node): Step => ({
        ...common,
        node,
        setting: fault.do,
        initial: "",
        value: `fault ${id}`,
      }));
    if (fault.do !== "reconfigure") return [];
    const hasReplica = targets.some((node) => nodes[node]!.phase !== "gone");
    return targets.flatMap((node) =>
      partsOfSettings(nodes[node]!.program, fault.settings)
        .filter(
          ({ option }) => fault.restart ?? nodes[node]!.program.config?.reconfigurable?.includes(option),
        )
        .map((part) => ({
          ...common,
          node,
          setting: `${part.option}.${part.key ?? ""}`,
          initial: JSON.stringify(valueOfPart(nodes[node]!.program, nodes[node]!.spec.options, part)),
          value: JSON.stringify(part.value),
          isUnapplied: isUnapplied(nodes[node]!, id, part),
          isVacant: hasReplica && nodes[node]!.phase === "gone",
        })),
    );
  });
}

function isUnapplied({ unapplied }: Node, id: number | undefined, part?: SettingPart): boolean {
  return unapplied.some(
    ({ id: own, change }) => own === id && change?.option === part?.option && change?.key === part?.key,
  );
}

/**
 * Returns every change in each client's request rate. The latest active `load` fault overrides earlier `load` faults
 * and the client's `rate` curve.
 */
function loadSteps({ nodes }: Cluster, notes: readonly Note[], endsUs: ReadonlyMap<number, number>): Step[] {
  type Source = Ramp & { readonly id?: number };
  const loads = new Map<number, Source[]>();
  for (const { fault: note, value: id, timeUs } of notes) {
    const { fault, nodes: targets } = note!;
    if (fault.do !== "load") continue;
    const clients = targets.filter((node) => nodes[node]!.program.client?.onLoad !== undefined);
    const load = { id, fromUs: timeUs, toUs: timeUs + fault.rampUs, perUs: fault.perUs / clients.length };
    for (const node of clients) addToGroup(loads, node, load);
  }
  // Round, so that equal rates compare equal even if they were divided among the clients in different ways.
  const round = (perUs: number): number => Number(perUs.toPrecision(12));
  return nodes.flatMap((node) => {
    if (node.isReplica && !loads.has(node.id)) return [];
    const events = [...loadChangesOf(node), ...(loads.get(node.id) ?? [])]
      .flatMap((source: Source) => {
        const endUs = source.id === undefined ? undefined : endsUs.get(source.id);
        const start = { source, timeUs: source.fromUs, isEnd: false };
        return endUs === undefined ? [start] : [start, { source, timeUs: endUs, isEnd: true }];
      })
      .sort((a, b) => a.timeUs - b.timeUs);
    const initial = loadOf(node)?.rate?.[0]![1] ?? 0;
    const activeSources: Source[] = [{ fromUs: 0, toUs: 0, perUs: initial }];
    return events.flatMap(({ source, timeUs, isEnd }): Step[] => {
      const toStep = ({ perUs, toUs }: Source): Step => ({
        cause: `${source.id ?? node.spec.group ?? ""} ${timeUs} ${perUs}`,
        id: source.id,
        kind: "load",
        node: node.id,
        setting: "rate",
        initial: round(initial),
        value: round(perUs),
        fromUs: timeUs,
        toUs: Math.max(timeUs, toUs),
      });
      if (isUnapplied(node, source.id)) return isEnd ? [] : [{ ...toStep(source), isUnapplied: true }];
      const before = activeSources.at(-1);
      if (isEnd) activeSources.splice(activeSources.lastIndexOf(source), 1);
      else if (source.id === undefined) activeSources[0] = source;
      else activeSources.push(source);
      const current = activeSources.at(-1)!;
      return current === before ? [] : [toStep(current)];
    });
  });
}

/**
 * A change to a setting (`step`), paired with the later change that reverts it (`undo`). `before` is the setting's
 * previous value. `undo` is undefined if the change is never reverted.
 */
interface Excursion {
  readonly step: Step;
  readonly before: Value;
  /**
   * The fault IDs of the earlier changes that this change reverts or overrides. All of them changed the same setting on
   * the same node.
   */
  readonly replaces: readonly Step["id"][];
  undo?: Step;
}

/**
 * Pairs each change to a setting with the later change that undoes it, if any. The changes to each setting must be in
 * time order.
 *
 * One event, such as the start of a fault, can change settings on several nodes. The result has one list of pairs for
 * each such event.
 */
function settingChanges(steps: readonly Step[], firstFaultUs: number): Excursion[][] {
  const open = new Map<string, Excursion[]>();
  const byCause = new Map<string, Excursion[]>();
  const firstStepUs = steps.reduce(
    (us, step) =>
      step.fromUs < MIN_BASELINE_US || step.isUnapplied === true || step.isAutomatic === true
        ? us
        : Math.min(us, step.fromUs),
    Infinity,
  );
  for (const step of steps) {
    const key = `${step.node} ${step.setting}`;
    const stack = open.get(key) ?? open.set(key, []).get(key)!;
    const isApplied = step.isUnapplied !== true;
    const canUndoOthers = (isApplied || step.isVacant === true) && step.isPartial !== true;
    const index = stack.findIndex(
      (excursion) => canUndoOthers && isUndoneBy(step, excursion, firstFaultUs, firstStepUs),
    );
    const undone = index >= 0 ? stack.splice(index) : [];
    for (const one of undone) one.undo = step;
    const before = stack.length === 0 ? step.initial : stack.at(-1)!.step.value;
    if ((step.value === before && index >= 0) || step.isAutomatic === true) continue;
    // A change has no effect if it sets the value that the setting already has, or if the node did not apply it. Record
    // such a change as its own `undo`, which gives it a duration of zero.
    const excursion = {
      step,
      before,
      replaces: undone.map((one) => one.step.id),
      ...((step.value === before || !isApplied) && { undo: step }),
    };
    if (excursion.undo === undefined) stack.push(excursion);
    addToGroup(byCause, step.cause, excursion);
  }
  return Array.from(byCause.values());
}

/**
 * Returns whether a new change to a setting (the first argument) reverts an earlier change (the second):
 *
 * - A reconfiguration is reverted by any different value.
 * - A rate decrease is reverted only by a return to at least the previous rate.
 * - A rate increase is reverted by any decrease. Stricter rules, described below, apply to a warm-up: an increase that
 *   brings the load to its normal level well before the first fault.
 *
 * For example, if the rate goes from 100 to 500 to 110, the increase is reverted, just as if the rate had returned to
 * 100. The remaining step from 100 to 110 counts as a new change.
 *
 * @param firstStepUs - The start time of the first change after the initial load.
 */
function isUndoneBy(
  { value, fromUs, toUs, id }: Step,
  { step, before }: Excursion,
  firstFaultUs: number,
  firstStepUs: number,
): boolean {
  if (typeof value !== "number") return value !== step.value;
  if (!isRise({ step, before })) return value >= (before as number);
  const isInitial = step.fromUs < MIN_BASELINE_US;
  // Suppose that the rate rises to 500 well before the first fault, and drops to 300 after it. Then 500 is the normal
  // load and the drop is a new change. Pairing the two would make 500 look like a temporary overload.
  //
  // Pair such a rise and drop only in these cases:
  // - The rate returns exactly to its old nonzero value, and the rise came late (see `EARLY_FRACTION`).
  // - The rate returns to zero because the `load` fault or `rate` curve that raised it has ended.
  const isEarly = isInitial || step.fromUs <= EARLY_FRACTION * firstFaultUs;
  if (
    isWarmUp(step.toUs, fromUs, firstFaultUs) ||
    (isInitial && isWarmUp(step.toUs, fromUs - 1, firstStepUs))
  )
    return value === before && (value > 0 ? !isEarly : id === step.id);
  // While the load is building up before the first fault, the rate can overshoot and then settle, as in 0, 500, 300.
  // The drop to 300 does not revert the rise to 500. At this stage, only a drop to the starting rate (here 0) or below
  // does.
  const mayBeWarmUp = isInitial || (firstFaultUs < Infinity && toUs + MIN_BASELINE_US <= firstFaultUs);
  return mayBeWarmUp ? value <= (before as number) : value < (step.value as number);
}

function isRise({ step, before }: Pick<Excursion, "step" | "before">): boolean {
  return typeof step.value === "number" && step.value > (before as number);
}

/**
 * Converts a group of setting changes into `Disturbance` objects. The changes all come from one event. For example, one
 * `load` fault changes the rate of several clients. Nodes whose changes end at the same time share one object.
 */
function fromExcursions(
  excursions: readonly Excursion[],
  note: Note | undefined,
  cluster: Cluster,
): Disturbance[] {
  const fault = note?.fault!.fault;
  const byNode = Array.from(Map.groupBy(excursions, ({ step }) => step.node).values());
  const parts = Map.groupBy(byNode, (own) => {
    const { toUs, isLasting, hadEffect: isEffective } = toDisturbance(own);
    return `${toUs} ${isLasting} ${isEffective}`;
  });
  return Array.from(parts.values(), (part) => {
    const one = { ...toDisturbance(part.flat()), ...(fault && { fault }) };
    if (parts.size === 1 || one.fromUs !== note?.timeUs) return { ...one, key: JSON.stringify(fault) };
    const nodes = one.nodes.map((id) => cluster.nameOf(id));
    const rate = fault!.do === "load" && { perUs: (part[0]![0]!.step.value as number) * nodes.length };
    const own = { ...fault!, nodes, ...rate } as Fault;
    return { ...one, key: JSON.stringify([own]), plan: [{ atUs: one.fromUs, fault: own }] };
  });
}

function toDisturbance(excursions: readonly Excursion[]): Omit<Disturbance, "key"> {
  const { id, kind, fromUs, toUs } = excursions[0]!.step;
  const nodes = Array.from(new Set(excursions.map(({ step }) => step.node)));
  const addedRates = excursions.flatMap(({ step: { node, value }, before }) =>
    typeof value === "number" ? { node, perUs: value - (before as number) } : [],
  );
  const common = {
    id,
    kind,
    nodes,
    fromUs,
    addedRates,
    replaces: excursions.flatMap(({ replaces }) => replaces),
    hadEffect: excursions.some(({ step, undo }) => undo !== step),
  };
  if (excursions.some(({ undo }) => undo === undefined)) return { ...common, toUs, isLasting: true };
  const last = excursions.map(({ undo }) => undo!).reduce((a, b) => (b.toUs > a.toUs ? b : a));
  const repaired = last.isAutomatic === true && { isRepaired: true as const };
  const ended = { ...common, ...repaired, toUs: last.toUs, isLasting: false };
  return excursions.some(isRise)
    ? ended
    : { ...ended, activeSpan: { fromUs: Math.min(toUs, last.fromUs), toUs: last.fromUs } };
}

/** Returns whether a crashed node would restart in a longer run, because a restart or the end of its crash is scheduled. */
export function mayRestart({ outages }: Node, cluster: Cluster): boolean {
  return scheduledFaults(cluster).some(
    ({ id, fault }) => fault?.do === "restart" || outages.some((outage) => outage.id === id),
  );
}
