/**
 * Determines the time spans (periods) in which each fault is active, by tracking the state of each node, link and
 * backend. One entry of `faults` can have several periods, such as a crash of two nodes that restart at different
 * times. An entry that only undoes another entry, such as a `restart`, has none.
 */
import { addToGroup, countLeading } from "../../../base/index.ts";
import {
  eachLink,
  hasLink,
  isUnitFactor,
  linksAcross,
  linksBetween,
  representativeLinks,
  type Cluster,
  type Fault,
  type LinkSet,
  type Note,
} from "../../../runtime/index.ts";

/** A node, the sender and receiver of a link, or a node and the target of its admin command. */
export type Target = readonly [node: number, other?: number];

/** A time span in which a fault is active on a set of targets. */
export interface FaultPeriod {
  readonly note: Note;
  /**
   * The fault that is in effect during this period. It differs from the fault recorded in `note` only if a speedup
   * partly cancels an earlier slowdown. For example, a factor of 0.5 after a factor of 10 is stored here as a slowdown
   * with a factor of 5.
   */
  readonly fault: Fault;
  /**
   * The affected nodes or links. Empty if they are not tracked individually, because the fault starts and ends on all
   * of them together.
   */
  readonly targets: readonly Target[];
  readonly fromUs: number;
  /** Infinity if the fault never ends. */
  readonly toUs: number;
  /**
   * Whether another kind of fault makes the end of this fault unobservable. For example, a node is paused from 10s to
   * 20s and crashed from 15s to 30s. The pause then has this flag, and its `toUs` is 15s instead of 20s.
   */
  readonly isEndHidden?: true;
  /**
   * Whether this time span matches its entry in the scenario's `faults` list as written. False if it covers only some
   * of the entry's nodes or links, or if other entries were merged with it or changed its start, end or slowdown
   * factor.
   */
  readonly isWholeEntry: boolean;
  /**
   * The scenario's `faults` entries behind this period: the fault itself and any overlapping faults that were merged
   * with it. Each element gives the time at which one entry ends on one node or link, so an entry that affects three
   * nodes appears three times.
   */
  readonly entries: readonly Release[];
}

interface Release {
  readonly note: Note;
  readonly endUs: number;
}

/**
 * The effect of one `faults` entry on one target (a node or link). The fault "holds" the target from its start until it
 * is removed.
 */
interface Hold {
  readonly note: Note;
  readonly fault: Fault;
  readonly target: Target | undefined;
  /**
   * The time at which the fault stops affecting this node or link, because the fault's duration expires or a repair
   * such as a `restart` ends it. Infinity if it never stops.
   */
  readonly endUs: number;
  /**
   * The faults that were merged into this `Hold`, each with its original end time. For example, two overlapping crashes
   * of a node become one `Hold` that lists both. Also set for a single fault if an overlapping fault extended `endUs`.
   */
  readonly joined?: readonly Release[];
}

/** Returns whether a fault only ends other faults. */
export function isRepair(fault: Fault, { nodes }: Cluster): boolean {
  if (fault.do !== "admin") return fault.do === "restart" || fault.do === "resume" || fault.do === "heal";
  return nodes.some(({ program }) =>
    Object.values(program.admin?.undoCommands ?? {}).includes(fault.request),
  );
}

/**
 * Returns the time spans in which the given faults are active, in the order of `faults`.
 *
 * @param notes - The run's log of notable events, such as fault starts and node status changes.
 * @param faults - The faults to examine, each given as the element of `notes` that records its start. The caller must
 *   filter out changes such as `load`, and repairs such as `restart`.
 * @param endsUs - The time at which each fault expires or is ended by a `heal`, by fault ID.
 */
export function faultPeriods(
  cluster: Cluster,
  notes: readonly Note[],
  faults: readonly Note[],
  endsUs: ReadonlyMap<number, number>,
): FaultPeriod[] {
  const endOf = findEnds(cluster, notes);
  // A speedup (a `slow-link` factor below 1) may cover only some of the links that an earlier fault slowed down. Each
  // link must then be tracked separately. That is expensive in a large cluster, so do it only if the run has a speedup.
  const tracksLinks = faults.some(
    ({ fault: note }) => note!.fault.do === "slow-link" && note!.fault.factor < 1,
  );
  const stopped = findStoppedTargets(cluster, notes);
  const states = new Map<string, Hold[]>();
  const periods = new Map<Note, Map<string, FaultPeriod & { targets: Target[]; entries: Release[] }>>();
  const counts = new Map<Note, number>();
  for (const note of faults) {
    const { fault } = note.fault!;
    const targets = targetsOf(note, tracksLinks).filter(([node]) => stopped.get(note)?.has(node) !== true);
    periods.set(note, new Map());
    counts.set(note, targets.length);
    for (const target of targets.length > 0 ? targets : [undefined]) {
      const endUs = Math.min(endsUs.get(note.value) ?? Infinity, endOf(note, target));
      const key = `${BLOCKING.has(fault.do) ? "cut" : fault.do} ${target?.join() ?? (isSaturating(fault) ? "" : note.value)}`;
      addToGroup(states, key, { note, fault, target, endUs });
    }
  }
  const repairsUs = new Set(
    notes.flatMap(({ fault, timeUs }) =>
      fault !== undefined && isRepair(fault.fault, cluster) ? timeUs : [],
    ),
  );
  const report = ({ note, fault, target, endUs, joined }: Hold, fromUs: number, toUs: number): void => {
    const isWholeEntry =
      joined === undefined && fault === note.fault!.fault && fromUs === note.timeUs && toUs === endUs;
    const key = `${fromUs} ${toUs} ${isWholeEntry} ${valueOf(fault)}`;
    const known = periods.get(note)!;
    if (!known.has(key))
      known.set(key, { note, fault, targets: [], fromUs, toUs, isWholeEntry, entries: [] });
    for (const entry of joined ?? [{ note, endUs: toUs }]) known.get(key)!.entries.push(entry);
    if (target !== undefined) known.get(key)!.targets.push(target);
  };
  for (const holds of states.values())
    if (!isSaturating(holds[0]!.fault)) replay(holds, cluster, report);
    else
      for (const hold of joinOverlapping(holds, repairsUs, cluster))
        report(hold, hold.note.timeUs, hold.endUs);
  return endWhenHidden(
    Array.from(periods.values())
      .flatMap((known) => Array.from(known.values()))
      .map((one) => (one.targets.length === counts.get(one.note) ? one : { ...one, isWholeEntry: false })),
    cluster,
  );
}

/** Returns the nodes of replica sets that a pause of several nodes does not affect, because they have no process. */
function findStoppedTargets({ nodes }: Cluster, notes: readonly Note[]): Map<Note, ReadonlySet<number>> {
  const statuses = new Map<number, string>();
  const found = new Map<Note, ReadonlySet<number>>();
  for (const note of notes) {
    if (note.kind === "status") statuses.set(note.node, note.text);
    if (note.fault?.fault.do !== "pause") continue;
    const stopped = note.fault.nodes.filter((id) => {
      const { slot } = nodes[id]!.spec;
      return slot !== undefined && (statuses.get(id) ?? (slot.isInitial ? "up" : "down")) === "down";
    });
    if (stopped.length < note.fault.nodes.length) found.set(note, new Set(stopped));
  }
  return found;
}

const BLOCKING: ReadonlySet<Fault["do"]> = new Set(["cut", "isolate", "partition"]);
const SATURATING: ReadonlySet<Fault["do"]> = new Set([
  ...BLOCKING,
  "crash",
  "pause",
  "disk-stall",
  "disk-lose-writes",
]);

/** Returns whether a fault drops every message on its links. */
export function isBlocking(fault: Fault): boolean {
  return BLOCKING.has(fault.do) || (fault.do === "packet-loss" && fault.probability === 1);
}

/**
 * Returns whether a fault is all-or-nothing, such as a crash: a second fault of the same kind on the same target has no
 * further effect. Slowdowns and probabilities below 1 compound instead.
 */
function isSaturating(fault: Fault): boolean {
  return SATURATING.has(fault.do) || ("probability" in fault && fault.probability === 1);
}

/**
 * The link faults that can make a message, or an extra copy of it, arrive late. A crash at either end of the link hides
 * these faults only if it is permanent, because a late message can arrive after the node restarts.
 */
const DELAYING: ReadonlySet<Fault["do"]> = new Set(["slow-link", "duplicate", "reorder"]);

/** For each kind of fault, the kinds that mask it on their nodes or links. */
const HIDDEN_BY: Partial<Record<Fault["do"], readonly Fault["do"][]>> = Object.fromEntries([
  ["pause", ["crash"]],
  ...["slow-node", "disk-slow", "disk-stall"].map((kind) => [kind, ["crash", "pause"]]),
  ...["packet-loss", ...DELAYING].map((kind) => [kind, ["crash", ...BLOCKING]]),
  ...Array.from(BLOCKING, (kind) => [kind, ["crash"]]),
]);

/**
 * Ends a fault early if another fault hides the rest of it on all of its nodes or links. For example, a node is paused
 * from 10s to 20s and crashed from 15s to 30s. The pause makes no difference after 15s, so it is treated as ending
 * then.
 *
 * This also matters when the scenario is rerun without the crash, to measure the crash's effect. A pause until 20s
 * would keep the node unavailable in that rerun, and make the crash look harmless.
 */
function endWhenHidden(periods: readonly FaultPeriod[], cluster: Cluster): FaultPeriod[] {
  const linksIn = cachedLinks(cluster);
  const masks = ({ note, targets }: FaultPeriod, [node, other]: Target): boolean =>
    targets.length === 0
      ? hasLink(linksIn(note) ?? [], node, other!)
      : // A link fault makes no difference while the node at either end is crashed. The exception is a run that simulates connections, where the link fault keeps the peer from noticing the crash.
        (other === undefined || cluster.connections === undefined) &&
        targets.some(([id]) => id === node || id === other);
  const latestFirst = periods.toSorted((a, b) => b.fromUs - a.fromUs);
  const maskingPeriodsByKind = new Map(
    Object.entries(HIDDEN_BY).map(([kind, by]) => [
      kind,
      latestFirst.filter(
        ({ fault, toUs }) =>
          by.includes(fault.do) &&
          (fault.do !== "crash" || toUs === Infinity || !DELAYING.has(kind as Fault["do"])),
      ),
    ]),
  );
  return periods.map((period) => {
    const { note, fault, targets, fromUs, toUs } = period;
    const maskingPeriods =
      maskingPeriodsByKind.get(fault.do)?.filter((one) => one.fromUs < toUs && one.toUs > fromUs) ?? [];
    // Leave the period unchanged if no other fault hides it, or if it has not ended yet. In the latter case, its real
    // end time is still unknown, because a `restart`, `resume` or `heal` may come before the planned end.
    if (maskingPeriods.length === 0 || toUs > cluster.nowUs) return period;
    let sinceUs: number | undefined;
    for (const target of targets.length > 0 ? targets : eachLink(linksIn(note) ?? [])) {
      const us = maskingPeriods.reduce(
        (since, one) => (one.fromUs < since && since <= one.toUs && masks(one, target) ? one.fromUs : since),
        toUs,
      );
      if (us === toUs) return period;
      sinceUs = Math.max(sinceUs ?? fromUs, us);
    }
    return sinceUs === undefined
      ? period
      : { ...period, toUs: sinceUs, isEndHidden: true, isWholeEntry: false };
  });
}

/**
 * Merges overlapping faults whose effects do not add up, such as crashes or partitions. For example, crashes of one
 * node from 10s to 20s and from 15s to 30s become one crash from 10s to 30s.
 *
 * Only faults on exactly the same node or links are merged. Network faults on different sets of links stay separate.
 * However, such a fault is extended past its own end for as long as other faults still affect all of its links.
 *
 * @param holds - The faults, each with its target and end time. They must be of one kind and ordered by start time.
 * @param repairsUs - The times of repairs, such as `restart` or `heal`. If a repair and a new fault have the same time,
 *   the repair comes first, so the old and new faults are not merged.
 */
function joinOverlapping(
  holds: readonly Hold[],
  repairsUs: ReadonlySet<number>,
  cluster: Cluster,
): readonly Hold[] {
  if (holds.length < 2) return holds;
  const linksIn = cachedLinks(cluster);
  // Checks whether the faults in `others` affect everything that the second argument affects: its node, or all of its
  // links. Returns undefined if they do not. If they do, returns one of those faults. The result cannot change until
  // that fault ends.
  const findCover = (others: readonly Hold[], { note, target }: Hold): Hold | undefined => {
    if (target !== undefined) return others[0];
    const links = linksIn(note);
    if (links === undefined) return others.find((one) => linksIn(one.note) === undefined);
    let first: Hold | undefined;
    for (const [from, to] of representativeLinks(
      links,
      others.map((one) => linksIn(one.note) ?? []),
    )) {
      const other = others.find((one) => hasLink(linksIn(one.note) ?? [], from, to));
      if (other === undefined) return undefined;
      if (other.endUs <= (first?.endUs ?? Infinity)) first = other;
    }
    return first;
  };
  const rank = ({ isEnd, timeUs }: HoldEvent): number => Number(isEnd !== repairsUs.has(timeUs));
  const applied = new Set<Hold>();
  const runs: { first: Hold; joined: Hold[]; endUs: number; cover?: Hold | undefined; nodes?: string }[] = [];
  const open = new Set<(typeof runs)[number]>();
  for (const { hold, timeUs, isEnd } of eventsOf(holds).sort(
    (a, b) => a.timeUs - b.timeUs || rank(a) - rank(b),
  )) {
    if (isEnd) {
      applied.delete(hold);
      for (const run of open) {
        if (run.cover !== hold || (run.cover = findCover(Array.from(applied), run.first)) !== undefined)
          continue;
        run.endUs = timeUs;
        open.delete(run);
      }
    } else if (hold.endUs === timeUs) runs.push({ first: hold, joined: [hold], endUs: timeUs });
    else {
      applied.add(hold);
      // Compare the nodes first, which is cheaper: two sets of links can be equal only if they connect the same nodes.
      const nodes = (hold.target ?? hold.note.fault!.nodes).join();
      const same = Array.from(open).find(
        (run) => run.nodes === nodes && findCover([run.first], hold) && findCover([hold], run.first),
      );
      if (same !== undefined) same.joined.push(hold);
      else {
        runs.push({ first: hold, joined: [hold], endUs: Infinity, cover: hold, nodes });
        open.add(runs.at(-1)!);
      }
    }
  }
  return runs.map(({ first, joined, endUs }) =>
    joined.length === 1 && endUs === first.endUs ? first : { ...first, endUs, joined },
  );
}

/**
 * Returns a memoized function that maps a network fault to its links. It returns undefined for a `majority-ring`
 * partition, whose links are not recorded. All such partitions cut the same links, so callers can treat two undefined
 * results as equal.
 */
export function cachedLinks({ nodes: { length } }: Cluster): (note: Note) => LinkSet | undefined {
  const known = new Map<Note, LinkSet | undefined>();
  return (note) => {
    const { groups, senders, receivers } = note.fault!;
    if (!known.has(note))
      known.set(
        note,
        senders ? linksAcross(senders, receivers!, length) : groups && linksBetween(groups, length),
      );
    return known.get(note);
  };
}

interface HoldEvent {
  readonly hold: Hold;
  readonly timeUs: number;
  readonly isEnd: boolean;
}

function eventsOf(holds: readonly Hold[]): HoldEvent[] {
  return holds.flatMap((hold) => [
    { hold, timeUs: hold.note.timeUs, isEnd: false },
    ...(hold.endUs < Infinity ? [{ hold, timeUs: hold.endUs, isEnd: true }] : []),
  ]);
}

function targetsOf({ fault: note }: Note, tracksLinks: boolean): readonly Target[] {
  const { fault, nodes, commands, senders, receivers } = note!;
  if (fault.do === "admin") return commands!;
  if (fault.do === "slow-link" && tracksLinks)
    return senders!.flatMap((from) => receivers!.filter((to) => to !== from).map((to): Target => [from, to]));
  return "nodes" in fault && fault.do !== "isolate" ? nodes.map((node) => [node]) : [];
}

/**
 * Returns a function that finds when a fault is repaired on a given node: by a `restart`, a `resume` or an opposite
 * admin command, such as "ready" after "drain".
 *
 * A fault can also end through a `heal` or because its duration (`for`) expires. The function does not detect a `heal`,
 * and detects the expiry for only a few kinds of fault. The caller must take the earliest of these times.
 */
function findEnds(
  { nodes }: Cluster,
  notes: readonly Note[],
): (note: Note, target: Target | undefined) => number {
  // Maps each status change or admin command to the positions in the `notes` array at which it was recorded. Use
  // positions, because timestamps cannot order simultaneous events.
  const events = new Map<string, number[]>();
  const indexes = new Map<Note, number>();
  notes.forEach((note, index) => {
    const add = (event: string): void => addToGroup(events, event, index);
    if (note.kind === "status") add(`${note.text} ${note.node}`);
    if (note.kind === "replica" && (note.text === "restarting" || note.text === "gone"))
      add(`killed ${note.node}`);
    if (note.fault === undefined) return;
    indexes.set(note, index);
    const { fault, commands = [] } = note.fault;
    // A node of a replica set is not up after a repair if it has no replica, or until that replica has started.
    if (fault.do === "restart" || fault.do === "resume")
      for (const id of note.fault.nodes) if (nodes[id]!.spec.slot !== undefined) add(`${fault.do} ${id}`);
    // A watchdog restarts a hung node with a temporary crash.
    if (fault.do === "crash" && fault.forUs !== undefined && note.fault.issuer !== undefined)
      for (const id of note.fault.nodes) add(`killed ${id}`);
    if (fault.do === "admin") for (const command of commands) add(`admin ${fault.request} ${command.join()}`);
  });
  return (note, target) => {
    const nextUs = (event: string): number => {
      const all = events.get(event) ?? [];
      const index = all[countLeading(all.length, (at) => all[at]! < indexes.get(note)!)];
      return index === undefined ? Infinity : notes[index]!.timeUs;
    };
    const { fault } = note.fault!;
    if (fault.do === "crash" || fault.do === "pause")
      return Math.min(
        nextUs(`up ${target![0]}`),
        nextUs(`${fault.do === "crash" ? "restart" : "resume"} ${target![0]}`),
        // The next process of a replica may never start.
        fault.do === "pause" ? nextUs(`killed ${target![0]}`) : Infinity,
      );
    if (fault.do === "drop-message" || fault.do === "delay-message") return note.timeUs;
    if (fault.do !== "admin") return Infinity;
    const undo = nodes[target![0]]!.program.admin?.undoCommands?.[fault.request];
    return undo === undefined
      ? note.timeUs
      : Math.min(nextUs(`admin ${undo} ${target!.join()}`), nextUs(`down ${target![0]}`));
  };
}

/**
 * Steps through the starts and ends of the given faults (`holds`) in time order, and calls `report` for each time span
 * in which one of the faults is in effect. All of the faults must be of one kind and on the same node or link.
 */
function replay(
  holds: readonly Hold[],
  cluster: Cluster,
  report: (hold: Hold, fromUs: number, toUs: number) => void,
): void {
  const events = eventsOf(holds).sort((a, b) => a.timeUs - b.timeUs);
  const applied = new Set<Hold>();
  const open = new Map<Note, { hold: Hold; fromUs: number }>();
  const add = (state: readonly Hold[], hold: Hold): readonly Hold[] => combine(state, hold, cluster);
  let state: readonly Hold[] = [];
  for (const { hold, timeUs, isEnd } of events) {
    if (isEnd) applied.delete(hold);
    else applied.add(hold);
    state = isEnd ? Array.from(applied).reduce(add, []) : add(state, hold);
    const current = new Map(state.map((one) => [one.note, one.fault]));
    for (const [note, { hold: held, fromUs }] of open) {
      const fault = current.get(note);
      if (fault === held.fault || (fault !== undefined && valueOf(fault) === valueOf(held.fault))) continue;
      open.delete(note);
      // Skip zero-length periods that come from handling simultaneous events one at a time. For example, slowdown
      // factors of 2 and 0.5 cancel each other, and both end at 20s. Removing the 2 first leaves the 0.5 in effect from
      // 20s to 20s.
      if (fromUs < timeUs || fromUs === note.timeUs) report(held, fromUs, timeUs);
    }
    for (const one of state) if (!open.has(one.note)) open.set(one.note, { hold: one, fromUs: timeUs });
  }
  for (const { hold, fromUs } of open.values()) report(hold, fromUs, Infinity);
}

function valueOf(fault: Fault): string {
  return "factor" in fault ? `${fault.factor} ${delayOf(fault)}` : "";
}

type Slowdown = Extract<Fault, { factor: number }>;

function delayOf(fault: Slowdown): number {
  return fault.do === "slow-node" ? fault.costUs : fault.addUs;
}

/**
 * Applies a new fault (`hold`) on top of the faults that are already in effect on a node or link (`state`), and returns
 * the resulting faults. Slowdown factors multiply, clock steps add up, and the latest clock drift wins.
 */
function combine(state: readonly Hold[], hold: Hold, cluster: Cluster): readonly Hold[] {
  const { fault, target } = hold;
  if (state.length === 0) return [hold];
  if ("factor" in fault) return combineSlowdowns(state, hold, fault);
  if (fault.do === "clock-drift") {
    if (fault.ppm === (cluster.nodes[target![0]]!.spec.driftPpm ?? 0)) return [];
    const index = state.findIndex((one) => (one.fault as typeof fault).ppm === fault.ppm);
    if (index >= 0 && index < state.length - 1) return state.slice(0, index + 1);
  }
  if (fault.do === "clock-step") {
    let sumUs = fault.byUs;
    for (let index = state.length - 1; index >= 0; index--) {
      const { byUs } = state[index]!.fault as typeof fault;
      sumUs += byUs;
      if (sumUs === 0) return state.slice(0, index);
      if (byUs === -fault.byUs) return state.toSpliced(index, 1);
    }
  }
  return [...state, hold];
}

/**
 * Adds a slowdown or speedup to those already in effect (`state`). The first matching rule applies:
 *
 * - If the new factor is the inverse of an existing factor, such as 0.25 and 4, the two cancel each other.
 * - A speedup (a factor below 1) merges with the most recent slowdown. For example, 10 and 0.5 become 5.
 * - Otherwise, the new fault is appended to the list.
 */
function combineSlowdowns(state: readonly Hold[], hold: Hold, fault: Slowdown): readonly Hold[] {
  const factors = state.map((one) => (one.fault as Slowdown).factor);
  const inverse = factors.findLastIndex((one) => one !== 1 && isUnitFactor(one * fault.factor));
  const index = inverse < 0 && fault.factor < 1 ? factors.findLastIndex((one) => one > 1) : inverse;
  if (index < 0) return [...state, hold];
  const others = state.toSpliced(index, 1);
  const factor = inverse < 0 ? factors[index]! * fault.factor : 1;
  const delayUs = delayOf(state[index]!.fault as Slowdown) + delayOf(fault);
  if (factor === 1 && delayUs === 0) return others;
  const rest: Slowdown =
    fault.do === "slow-node" ? { ...fault, factor, costUs: delayUs } : { ...fault, factor, addUs: delayUs };
  return combineSlowdowns(others, { ...hold, fault: rest }, rest);
}
