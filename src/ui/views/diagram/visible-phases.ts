import { countLeading, clamp } from "../../../base/index.ts";
import type { NodePhase } from "../../../session/index.ts";
import type { Scene } from "./scene.ts";

/**
 * A node's phase (role, term, and status) during an interval. `phase` is undefined before the node's first known phase.
 */
export interface VisiblePhase {
  readonly phase: NodePhase | undefined;
  readonly startUs: number;
  readonly endUs: number;
}

/**
 * Returns the played phases of a node that overlap the window. If several phases fall within one pixel, only the first
 * is returned, so the drawing cost does not grow with the run.
 */
export function visiblePhases(scene: Scene, node: number): VisiblePhase[] {
  const { nodes } = scene.data;
  const phases = nodes.phases(node);
  const last = nodes.indexAt(node, scene.seenEvent);
  if (last < 0) return [{ phase: undefined, startUs: scene.fromUs, endUs: scene.seenUs }];
  let index = Math.max(0, phaseIndexAt(phases, scene.fromUs));
  const beginUs = phases[index]!.timeUs;
  const visible: VisiblePhase[] = [];
  if (beginUs > scene.fromUs) visible.push({ phase: undefined, startUs: scene.fromUs, endUs: beginUs });
  const pixelUs = (scene.toUs - scene.fromUs) / (scene.plot.right - scene.plot.left);
  while (index <= last && phases[index]!.timeUs <= scene.toUs) {
    const phase = phases[index]!;
    const startUs = Math.max(phase.timeUs, scene.fromUs);
    const next = Math.max(index + 1, Math.min(last, phaseIndexAt(phases, startUs + pixelUs)));
    visible.push({ phase, startUs: phase.timeUs, endUs: next <= last ? phases[next]!.timeUs : scene.seenUs });
    index = next;
  }
  return visible;
}

/** Returns the index of the phase in effect at `us`, or -1 if that precedes the first phase. */
function phaseIndexAt(phases: readonly NodePhase[], us: number): number {
  return countLeading(phases.length, (index) => phases[index]!.timeUs <= us) - 1;
}

/**
 * Splits a lane's interval where it leaves and reenters the selected event's light cone. Returns
 * `[startUs, endUs, isFaded]` tuples.
 */
export function coneParts(
  scene: Scene,
  node: number,
  fromUs: number,
  toUs: number,
): [number, number, boolean][] {
  const { cone, data } = scene;
  if (cone === undefined) return [[fromUs, toUs, false]];
  const past = cone.past[node] ?? -1;
  const future = cone.future[node] ?? Infinity;
  const pastUs = past < 0 ? -Infinity : data.columns.timeUs[past]!;
  const futureUs = future === Infinity || future > scene.seenEvent ? Infinity : data.columns.timeUs[future]!;
  const cuts = [fromUs, clamp(pastUs, fromUs, toUs), clamp(futureUs, fromUs, toUs), toUs] as const;
  return [
    [cuts[0], cuts[1], false],
    [cuts[1], cuts[2], true],
    [cuts[2], cuts[3], false],
  ];
}
