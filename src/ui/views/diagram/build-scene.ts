import { scaleLinear } from "d3";
import {
  coneOf,
  extendCone,
  extendPast,
  type RunInfo,
  type FaultSpan,
  type LightCone,
  type LogicalTime,
  type RunData,
} from "../../../session/index.ts";
import { filterNow, type DiagramFilter } from "../../run/state/filter-store.ts";
import { useDifference } from "../../run/state/difference-store.ts";
import { runNow, useCompared } from "../../run/state/run-store.ts";
import type { Side } from "../../run/state/sides.ts";
import { useShownWitness, witnessIn } from "../../run/state/witness-store.ts";
import { nameColumnWidth } from "./name-column.ts";
import { applyLaneScroll, heightOfLanes, layoutLanes } from "./lanes.ts";
import type { Palette } from "./drawing/palette.ts";
import type { Scene } from "./scene.ts";
import { currentLogicalTimes } from "./use-logical-times.ts";
import { currentSearch } from "./filter/search.ts";
import { currentTimeWindow } from "./view.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";

/** The canvas and style settings from which `sceneOf` builds a scene. */

export interface Surface {
  readonly context: CanvasRenderingContext2D;
  readonly palette: Palette;
  readonly width: number;
  readonly height: number;
  readonly isPhone: boolean;
}

export function sceneOf(surface: Surface, side: Side): Scene | undefined {
  const { info, data } = side.run.getState();
  if (info === undefined || data === undefined) return undefined;
  const { context, palette, width, height, isPhone } = surface;
  const textSize = useTheme.getState().isProjector ? 20 : isPhone ? 13 : 12;
  const { fromUs, toUs } = currentTimeWindow(isPhone);
  const playhead = side.playhead.getState();
  const plot = {
    left: nameColumnWidth(info.nodes, textSize, isPhone, width),
    right: width - (isPhone ? 84 : textSize > 16 ? 190 : 128),
    top: textSize + 14,
    bottom: height - textSize - 8,
  };
  const filter = filterNow();
  const plotHeight = plot.bottom - plot.top;
  const unused = info.nodes.flatMap(({ name }, node) => (data.nodes.isUnused(node) ? name : []));
  const hiddenNodes = [...new Set([...filter.hiddenNodes, ...unused])];
  const lanesHeight = heightOfLanes(info.nodes.length - hiddenNodes.length, plotHeight, textSize);
  const laidOut = layoutLanes(info.nodes, firstPartition(data), plot.top, plot.top + lanesHeight, {
    ...filter,
    hiddenNodes,
  });
  const { lanes, overflow } = applyLaneScroll(laidOut, lanesHeight, plotHeight);
  const { divergence, lanesFromUs } = useDifference.getState();
  const laneOf: Scene["laneOf"][number][] = [];
  for (const lane of lanes) laneOf[lane.node] = lane;
  const { selection, hovered } = side.selection.getState();
  const selected = selection.kind === "event" && selection.event < data.columns.length ? selection.event : -1;
  const cone = currentLightCone(data, info.nodes.length, selected, playhead.seenEvent);
  const found = currentSearch(info, data);
  const kind = filter.timestamps;
  const times =
    kind === "lamport" || kind === "vector" ? currentLogicalTimes(data, info.nodes.length) : undefined;
  return {
    context,
    palette,
    info,
    data,
    lanes,
    laneOf,
    overflow,
    x: scaleLinear([fromUs, toUs], [plot.left, plot.right]),
    plot,
    fromUs,
    toUs,
    nowUs: playhead.timeUs,
    event: playhead.event,
    seenUs: playhead.seenUs,
    seenEvent: Math.min(playhead.seenEvent, data.columns.length - 1),
    selected,
    hovered,
    cone,
    textSize,
    isPhone,
    isHidden: hiddenOf(info, filter.hiddenTags),
    search: found?.search,
    timestampOf: timestampsFor(kind, data, times?.times),
    witness: witnessIn(useShownWitness.getState(), data),
    difference: divergence === undefined ? undefined : { atUs: divergence.timeUs, lanesFromUs },
    isUnfinished:
      (selected >= 0 && cone === undefined) || found?.isComplete === false || times?.isComplete === false,
    hits: [],
  };
}

function timestampsFor(
  kind: DiagramFilter["timestamps"],
  { stamps }: RunData,
  times: LogicalTime | undefined,
): Scene["timestampOf"] {
  if (kind === "own" && stamps.size > 0) return (event) => stamps.get(event) ?? "";
  if (times === undefined) return undefined;
  if (kind === "vector") return (event) => times.vector(event)?.join(" ") ?? "";
  // A Lamport time of 0 marks a trace record that no node handled, such as a dropped message. It gets no label.
  return (event) => String(times.lamport(event) || "");
}

/**
 * Returns the network partition whose sides determine the order of the lanes. Two compared runs use the same partition:
 * the first in run A, or else the first in run B.
 */
function firstPartition(data: RunData): FaultSpan | undefined {
  const isPartition = (span: FaultSpan): boolean => span.groups !== undefined;
  const compared = useCompared.getState().data;
  if (compared === undefined) return data.faults.spans.find(isPartition);
  return (runNow().data ?? data).faults.spans.find(isPartition) ?? compared.faults.spans.find(isPartition);
}

/** Returns, for each message tag, whether the user has hidden it. Returns undefined if no tags are hidden. */
function hiddenOf({ tags }: RunInfo, names: readonly string[]): boolean[] | undefined {
  return names.length === 0 ? undefined : tags.map(({ name }) => names.includes(name));
}

/** Maximum number of records scanned per frame when computing a light cone. */
const MAX_RECORDS_PER_FRAME = 1_000_000;

const cones = new WeakMap<RunData, LightCone>();

/**
 * Returns the light cone (causal past and future) of the selected event. The future extends only to the event at index
 * `seenEvent`, the furthest that playback has reached. The cone is cached and extended on each call.
 *
 * Returns undefined while the cone is incomplete; call again in the next frame. A run with millions of events can take
 * several frames.
 */
export function currentLightCone(
  data: RunData,
  nodes: number,
  selected: number,
  seenEvent: number,
): LightCone | undefined {
  if (selected < 0) return undefined;
  const { columns } = data;
  let cone = cones.get(data);
  if (cone?.event === selected) extendPast(cone, columns, MAX_RECORDS_PER_FRAME);
  else cones.set(data, (cone = coneOf(columns, selected, nodes, MAX_RECORDS_PER_FRAME)));
  const end = Math.min(seenEvent, columns.length - 1);
  extendCone(cone, columns, Math.min(end, cone.futureScannedTo + MAX_RECORDS_PER_FRAME));
  return cone.pastScannedTo === 0 && cone.futureScannedTo >= end ? cone : undefined;
}
