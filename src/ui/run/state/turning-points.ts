import { TURNING_KINDS, type Moments } from "../data/moments.ts";

/** Each has a place of its own in a minute of watching; with more, none could be seen. */
const MOST = 12;
/** In usual flights: what follows so soon is seen together. */
const TOGETHER = 12;

/**
 * The times at which playing slows down until `toUs`. Where there are too many, as in a partition whose smaller side
 * tries to elect a leader again and again, changes of role pass quickly, and then what follows soon on another.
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

/** Moments that are further apart than `apartUs`, one more than can be shown at most. */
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
