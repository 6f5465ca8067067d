import {
  isDrop,
  isMessage,
  type EventClass,
  type EventClasses,
  type LightCone,
  type RunData,
  type RunInfo,
} from "../../../session/index.ts";
import type { Family } from "../../shared/components/glyphs.ts";
import type { Lane } from "./lanes.ts";
import type { TimeColumns } from "./scene.ts";

/**
 * Exact event counts for the zoomed-out diagram, which has one horizontal lane per node and is divided into narrow time
 * columns. Each array is indexed by `lane * columns + column`.
 *
 * - `events` counts the events on a lane.
 * - `flows` counts the messages that pass between a lane and the next lane down, in the column where they arrive or are
 *   dropped.
 * - `lostFromAbove` counts the dropped messages that were sent to a lane from a lane above it.
 * - `lostFromBelow` counts those that were sent from a lane below it.
 *
 * Running totals are kept for each class of events (same kind, node, peer, and tag). A column's count is the total at
 * its end minus the total at its start. The cost is therefore O(columns × classes), independent of the length of the
 * run.
 */
export interface Density {
  readonly events: Uint32Array;
  /**
   * Number of messages that cross each gap between two adjacent lanes, per category of message (such as `append` or
   * `vote`). A message from lane 0 to lane 2 crosses two gaps.
   *
   * Each category has two arrays. `faded` counts the messages that have no causal relation to the selected event, which
   * are drawn dimmed. `bright` counts all other messages.
   */
  readonly flows: ReadonlyMap<Family, Flow>;
  readonly lostFromAbove: Uint32Array;
  readonly lostFromBelow: Uint32Array;
}

interface Flow {
  readonly family: Family;
  readonly bright: Uint32Array;
  readonly faded: Uint32Array;
}

export interface DensityQuery {
  readonly classes: EventClasses;
  readonly info: RunInfo;
  readonly lanes: readonly Lane[];
  readonly columns: TimeColumns;
  readonly cone?: LightCone | undefined;
  /** Whether the user has hidden each message tag. */
  readonly isHidden?: readonly boolean[] | undefined;
}

/**
 * Where to count a class of events in the zoomed-out diagram. A class is the set of events with the same kind, node,
 * peer, and tag.
 *
 * `lane` is the lane of the events' node. For messages, `from` is the sender's lane and `family` is the category, such
 * as `vote`. These values are computed once per render and then read thousands of times.
 */
interface ClassPlacement {
  readonly id: number;
  readonly lane: number;
  readonly from: number;
  readonly family: Family | undefined;
  readonly isLost: boolean;
  /**
   * Two indexes into the run's trace that relate this class's events to the event that the user selected:
   *
   * - Events of this class before index `pastEnd` are in the selected event's causal past.
   * - Events of this class at or after index `futureStart` are in its causal future.
   */
  readonly pastEnd: number;
  readonly futureStart: number;
}

export function densityOf(query: DensityQuery): Density {
  const { classes, columns, lanes } = query;
  const { count, bounds } = columns;
  const placements = placementsOf(query);
  const size = lanes.length * count;
  const density = emptyDensity(size);
  for (const { family } of placements) if (family !== undefined) flowOf(density, family);
  const before = new Uint32Array(classes.list.length);
  const after = new Uint32Array(classes.list.length);
  classes.countsBefore(bounds[0] ?? 0, before);
  after.set(before);
  for (let column = 0; column < count; column++) {
    const [start, end] = [bounds[column]!, bounds[column + 1]!];
    if (start === end) continue;
    classes.moveCounts(after, start, end);
    for (const placement of placements) {
      const added = after[placement.id]! - before[placement.id]!;
      if (added === 0) continue;
      const { lane, from, family, isLost, pastEnd, futureStart } = placement;
      if (!isLost) density.events[lane * count + column]! += added;
      if (family === undefined) continue;
      if (isLost)
        (from < lane ? density.lostFromAbove : density.lostFromBelow)[lane * count + column]! += added;
      const flow = density.flows.get(family)![start < pastEnd || end > futureStart ? "bright" : "faded"];
      for (let gap = Math.min(lane, from); gap < Math.max(lane, from); gap++)
        flow[gap * count + column]! += added;
    }
    before.set(after);
  }
  return density;
}

function placementsOf({ classes, info, lanes, cone, isHidden }: DensityQuery): ClassPlacement[] {
  const laneOf = new Map(lanes.map((lane, index) => [lane.node, index]));
  return classes.list.flatMap((eventClass, id) => {
    const lane = laneOf.get(eventClass.node) ?? -1;
    const from = isMessage(eventClass.kind) ? (laneOf.get(eventClass.peer) ?? -1) : -1;
    const family = from >= 0 && from !== lane ? info.tags[eventClass.tag]?.family : undefined;
    if (lane < 0 || (isMessage(eventClass.kind) && isHidden?.[eventClass.tag] === true)) return [];
    return [{ id, lane, from, family, isLost: isDrop(eventClass.kind), ...coneBoundsOf(eventClass, cone) }];
  });
}

/**
 * Determines which events of `eventClass` (events with the same kind, node, peer, and tag) are causally related to the
 * selected event. Returns two trace indexes:
 *
 * - Events before `pastEnd` are in its causal past.
 * - Events from `futureStart` onward are in its causal future.
 *
 * The trace records a message as one event, at its delivery. The message belongs to the causal past if that delivery
 * does, but to the causal future only if it was also sent there. For a class of messages, `futureStart` therefore
 * depends on the sender as well.
 */
function coneBoundsOf(
  eventClass: EventClass,
  cone: LightCone | undefined,
): Pick<ClassPlacement, "pastEnd" | "futureStart"> {
  if (cone === undefined) return { pastEnd: Infinity, futureStart: 0 };
  const future = isDrop(eventClass.kind) ? 0 : (cone.future[eventClass.node] ?? Infinity);
  const sender = isMessage(eventClass.kind) ? (cone.future[eventClass.peer] ?? Infinity) : 0;
  return {
    pastEnd: isDrop(eventClass.kind) ? 0 : (cone.past[eventClass.node] ?? -1) + 1,
    futureStart: Math.max(future, sender),
  };
}

/** The event counts per lane and time column from the last time that a run's diagram was drawn. */
interface CachedDensity {
  /** Cache key, built from every input that affects the counts except the time range. */
  readonly key: string;
  readonly density: Density;
  /**
   * The diagram divides time into equal intervals, called columns, numbered from time 0. This is the number of the
   * first column that has cached counts.
   */
  readonly first: number;
  readonly count: number;
  /** Number of leading time columns whose counts are final, because all of their records have been played. */
  readonly finalCount: number;
}

const cache = new WeakMap<RunData, CachedDensity>();

/**
 * Cached version of `densityOf`. Panning computes only the newly visible columns, and zooming reuses the counts until
 * the column width changes.
 */
export function cachedDensity(data: RunData, query: DensityQuery, seenEvent: number): Density {
  const { columns, lanes, isHidden, cone } = query;
  const bounds = cone === undefined ? "" : `${cone.event} ${cone.past.join()} ${cone.future.join()}`;
  const key = `${columns.widthUs} ${lanes.map(({ node }) => node).join()} ${isHidden?.join() ?? ""} ${bounds}`;
  const first = (columns.edgesUs[0] ?? 0) / columns.widthUs;
  let finalCount = 0;
  while (finalCount < columns.count && columns.bounds[finalCount + 1]! <= seenEvent) finalCount++;
  const last = cache.get(data);
  const density = last?.key === key ? extendDensity(query, first, finalCount, last) : densityOf(query);
  cache.set(data, { key, density, first, count: columns.count, finalCount });
  return density;
}

function extendDensity(query: DensityQuery, first: number, finalCount: number, last: CachedDensity): Density {
  const { columns, lanes } = query;
  const start = Math.max(first, last.first);
  const end = Math.min(first + finalCount, last.first + last.finalCount);
  if (end <= start) return densityOf(query);
  const target = emptyDensity(lanes.length * columns.count);
  /** Copies `count` columns of every lane, from column `from` of `source` to column `at` of the target. */
  const copy = (source: Density, sourceCount: number, from: number, count: number, at: number): void => {
    const paste = (to: Uint32Array, counts: Uint32Array): void => {
      for (let lane = 0; lane < lanes.length; lane++) {
        const offset = lane * sourceCount + from;
        to.set(counts.subarray(offset, offset + count), lane * columns.count + at);
      }
    };
    for (const name of ["events", "lostFromAbove", "lostFromBelow"] as const)
      paste(target[name], source[name]);
    for (const [family, { bright, faded }] of source.flows) {
      paste(flowOf(target, family).bright, bright);
      paste(flowOf(target, family).faded, faded);
    }
  };
  copy(last.density, last.count, start - last.first, end - start, start - first);
  for (const [from, to] of [
    [0, start - first],
    [end - first, columns.count],
  ] as const) {
    if (to <= from) continue;
    const edgesUs = columns.edgesUs.subarray(from, to + 1);
    const bounds = columns.bounds.subarray(from, to + 1);
    const part = densityOf({ ...query, columns: { ...columns, count: to - from, edgesUs, bounds } });
    copy(part, to - from, 0, to - from, from);
  }
  return target;
}

function emptyDensity(size: number): Density & { readonly flows: Map<Flow["family"], Flow> } {
  return {
    events: new Uint32Array(size),
    flows: new Map(),
    lostFromAbove: new Uint32Array(size),
    lostFromBelow: new Uint32Array(size),
  };
}

/** Returns the counts of a message family, and adds them if they are missing. */
function flowOf({ flows, events: { length } }: ReturnType<typeof emptyDensity>, family: Family): Flow {
  if (!flows.has(family))
    flows.set(family, { family, bright: new Uint32Array(length), faded: new Uint32Array(length) });
  return flows.get(family)!;
}
