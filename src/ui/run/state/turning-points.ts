import { TURNING_KINDS, type Moments } from "../data/moments.ts";

/** Maximum number of slowdown points that a viewer can follow in a minute of playback. */
const MOST = 12;
/** Key events closer than this many median message latencies are merged into one point. */
const TOGETHER = 12;

/**
 * Returns the times up to `toUs` at which playback slows down. If there are too many, as when a minority partition
 * repeatedly starts elections, role changes are dropped first and then nearby points are merged.
 */
export function turningPoints(
  moments: Pick<Moments, "around">,
  toUs: number,
  usualFlightUs: number,
): readonly number[] {
  let apartUs = Math.max(1, TOGETHER * usualFlightUs);
  let points = pointsOf(moments, TURNING_KINDS, toUs, apartUs);
  const rarer = TURNING_KINDS.filter((kind) => kind !== "role");
  for (; points.length > MOST; apartUs *= 2) points = pointsOf(moments, rarer, toUs, apartUs);
  return points;
}

/**
 * Returns key event times that are more than `apartUs` apart. Stops after exceeding the maximum number of points by
 * one.
 */
function pointsOf(
  moments: Pick<Moments, "around">,
  kinds: typeof TURNING_KINDS,
  toUs: number,
  apartUs: number,
): number[] {
  const points: number[] = [];
  let { nextUs } = moments.around(0, kinds);
  while (nextUs <= toUs && points.length <= MOST) {
    points.push(nextUs);
    ({ nextUs } = moments.around(nextUs + apartUs, kinds));
  }
  return points;
}
