import { MAJOR_EVENT_KINDS, type KeyEventIndex } from "../../../session/index.ts";

/** Maximum number of slowdown points that a viewer can follow in a minute of playback. */
const MAX_POINTS = 12;
/** Key events closer than this many median message latencies are merged into one point. */
const MIN_SPACING = 12;

/**
 * Returns the times up to `toUs` at which playback slows down. There may be too many, as when a minority partition
 * repeatedly starts elections. In that case, role changes are skipped first, and then nearby points are merged.
 */
export function slowdownPoints(
  keyEvents: Pick<KeyEventIndex, "around">,
  toUs: number,
  medianLatencyUs: number,
): readonly number[] {
  let minGapUs = Math.max(1, MIN_SPACING * medianLatencyUs);
  let points = pointsOf(keyEvents, MAJOR_EVENT_KINDS, toUs, minGapUs);
  const kindsWithoutRoles = MAJOR_EVENT_KINDS.filter((kind) => kind !== "role");
  for (; points.length > MAX_POINTS; minGapUs *= 2)
    points = pointsOf(keyEvents, kindsWithoutRoles, toUs, minGapUs);
  return points;
}

/**
 * Returns the times of key events, skipping any within `minGapUs` of the previous result. Stops at `MAX_POINTS + 1`
 * results, which tells the caller that there are too many.
 */
function pointsOf(
  keyEvents: Pick<KeyEventIndex, "around">,
  kinds: typeof MAJOR_EVENT_KINDS,
  toUs: number,
  minGapUs: number,
): number[] {
  const points: number[] = [];
  let { nextUs } = keyEvents.around(0, kinds);
  while (nextUs <= toUs && points.length <= MAX_POINTS) {
    points.push(nextUs);
    ({ nextUs } = keyEvents.around(nextUs + minGapUs, kinds));
  }
  return points;
}
