import {
  isDrop,
  isMessage,
  type RunInfo,
  type EventClass,
  type EventClasses,
  type LightCone,
} from "../../../session/index.ts";
import type { Family } from "../../shared/components/glyphs.ts";
import type { Lane } from "./lanes.ts";
import type { TimeColumns } from "./time-columns.ts";

/**
 * Exact event counts per time column, derived from each event class's cumulative counts at the column edges. The cost
 * is O(columns × classes), independent of the length of the run.
 *
 * Arrays are indexed by `lane * columns + column`. `events` counts a lane's events. `flows` counts the messages that
 * cross the gap below a lane, in the column where they arrive or are dropped. `lostFromAbove` and `lostFromBelow` count
 * dropped messages by destination lane.
 */
export interface Density {
  readonly events: Uint32Array;
  /** Counts by message family. Messages entirely outside the light cone are counted separately, as `faded`. */
  readonly flows: ReadonlyMap<Family, Flow>;
  readonly lostFromAbove: Uint32Array;
  readonly lostFromBelow: Uint32Array;
}

export interface Flow {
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
 * Where the events of one `EventClass` are counted: in which lanes and under which message family. Computed once per
 * render and then read thousands of times.
 */
interface ClassPlacement {
  readonly id: number;
  readonly lane: number;
  readonly from: number;
  readonly family: Family | undefined;
  readonly isLost: boolean;
  /** Records before `pastEnd` or from `futureStart` on are inside the light cone. */
  readonly pastEnd: number;
  readonly futureStart: number;
}

export function densityOf(query: DensityQuery): Density {
  const { classes, columns, lanes } = query;
  const { count, bounds } = columns;
  const placements = placementsOf(query);
  const size = lanes.length * count;
  const density = {
    events: new Uint32Array(size),
    flows: new Map<Family, Flow>(),
    lostFromAbove: new Uint32Array(size),
    lostFromBelow: new Uint32Array(size),
  };
  for (const { family } of placements) {
    if (family !== undefined && !density.flows.has(family))
      density.flows.set(family, { family, bright: new Uint32Array(size), faded: new Uint32Array(size) });
  }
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
      if (added > 0)
        addCounts(
          density,
          placement,
          added,
          column,
          count,
          start < placement.pastEnd || end > placement.futureStart,
        );
    }
    before.set(after);
  }
  return density;
}

function addCounts(
  density: Density,
  placement: ClassPlacement,
  added: number,
  column: number,
  count: number,
  isBright: boolean,
): void {
  const { lane, from } = placement;
  if (lane >= 0 && !placement.isLost) density.events[lane * count + column]! += added;
  if (placement.family === undefined) return;
  if (placement.isLost) {
    const lost = from < lane ? density.lostFromAbove : density.lostFromBelow;
    lost[lane * count + column]! += added;
  }
  const flow = density.flows.get(placement.family)![isBright ? "bright" : "faded"];
  for (let gap = Math.min(lane, from); gap < Math.max(lane, from); gap++)
    flow[gap * count + column]! += added;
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
 * Returns the bounds of the light cone for one event class. A message is inside the cone if it arrives in the selected
 * event's causal past or is sent in its causal future.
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
