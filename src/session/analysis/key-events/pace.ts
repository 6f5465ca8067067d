import { MAJOR_EVENT_KINDS, type KeyEventIndex } from "./key-events.ts";

/**
 * Sets the speed of slow-motion playback: a message with the median latency takes this many wall-clock seconds to
 * arrive on screen. This suits both fast and slow networks.
 *
 * Playback switches to slow motion near key events: leader and role changes, faults, and violations. It fast-forwards
 * through each idle period in a few seconds. The more key events a run has, the less playback time each one gets.
 */
const FLIGHT_SECONDS = 0.33;
/**
 * How long playback stays slow before (`LEAD`) and after (`TRAIL`) a notable event such as a fault, in multiples of the
 * median message latency.
 */
const LEAD = 6;
const TRAIL = 12;
/**
 * Two durations, in wall-clock seconds, for playing the interval between two notable events, such as faults or leader
 * changes:
 *
 * - `IDLE_SECONDS`: the time spent fast-forwarding through the middle of the interval.
 * - `MAX_INTERVAL_SECONDS`: the maximum for the whole interval, including the slow motion near both events.
 */
const IDLE_SECONDS = 3;
const MAX_INTERVAL_SECONDS = 15;
/**
 * Playback slows down exponentially before a notable event, such as a fault, and speeds up again afterward. This is the
 * time constant of that change, in wall-clock seconds.
 */
const RAMP_SECONDS = 0.4;
const MIN_IDLE_SPEEDUP = 16;

/**
 * Times of the previous and next events at which playback slows down, such as faults or leader changes. A time is
 * ±Infinity if there is no such event.
 */
export interface AdjacentSlowdowns {
  readonly lastUs: number;
  readonly nextUs: number;
}

/**
 * The part of the run being played. It begins at time 0 and ends where playback pauses for the lesson's question, or
 * else at the end of the run.
 */
interface Segment {
  readonly toUs: number;
  readonly keyEvents: number;
  /** How long it should take to play from time 0 to `toUs`, in wall-clock seconds. */
  readonly seconds: number;
}

export function paceAt(
  { lastUs, nextUs }: AdjacentSlowdowns,
  timeUs: number,
  medianLatencyUs: number,
  segment: Segment,
): number {
  const slowSpeed = medianLatencyUs / 1e6 / FLIGHT_SECONDS;
  const isShort = segment.toUs / 1e6 / slowSpeed <= segment.seconds;
  const timeFraction = isShort
    ? 1
    : Math.min(1, segment.seconds / MAX_INTERVAL_SECONDS / (segment.keyEvents + 1));
  const untilNext = nextUs - timeUs - LEAD * timeFraction * medianLatencyUs;
  // Events at time 0 only set up the initial state, so they do not slow playback down.
  const sinceLast = lastUs > 0 ? timeUs - lastUs - TRAIL * timeFraction * medianLatencyUs : Infinity;
  const distanceUs = Math.max(0, Math.min(untilNext, sinceLast));
  const intervalUs = Math.min(nextUs, segment.toUs) - Math.max(0, lastUs);
  const idleSpeed = Math.max(slowSpeed * MIN_IDLE_SPEEDUP, intervalUs / 1e6 / (IDLE_SECONDS * timeFraction));
  return Math.min(
    1000,
    Math.max(0.001, Math.min(idleSpeed, slowSpeed + distanceUs / 1e6 / (RAMP_SECONDS * timeFraction))),
  );
}

/**
 * Maximum number of times that playback slows down for a notable event. A viewer cannot follow more than this in a
 * minute of playback.
 */
const MAX_POINTS = 12;
/**
 * Minimum time between two playback slowdowns, in multiples of the median message latency. Events that are closer
 * together share one slowdown.
 */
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
