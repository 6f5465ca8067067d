/**
 * The speed at which a run can be followed: a message on its way takes about a third of a second near a moment, and
 * quiet stretches pass in a few seconds, whatever their length. Distances near a moment count in usual flights, so every
 * scenario has its own scale. Where moments are many, each gets less of the reader's time.
 */
const FLIGHT_SECONDS = 0.33;
/** In usual flights: how far before and after a moment it goes slowly. */
const LEAD = 6;
const TRAIL = 12;
/** The reader's seconds for the quiet part of a stretch between two moments, and for all of a stretch at most. */
const QUIET_SECONDS = 3;
const STRETCH_SECONDS = 15;
/** Near a moment the speed changes by a factor e in this time. */
const RAMP_SECONDS = 0.4;
const LEAST_QUIET_FACTOR = 16;

/** The turning points beside a time; ±Infinity where there is none. */
export interface Around {
  readonly lastUs: number;
  readonly nextUs: number;
}

/** The way from the run's start to a question or to the run's end. */
interface Way {
  readonly toUs: number;
  readonly moments: number;
  /** The reader's time for it. */
  readonly seconds: number;
}

export function paceAt({ lastUs, nextUs }: Around, timeUs: number, usualFlightUs: number, way: Way): number {
  const slow = usualFlightUs / 1e6 / FLIGHT_SECONDS;
  const isShort = way.toUs / 1e6 / slow <= way.seconds;
  const share = isShort ? 1 : Math.min(1, way.seconds / STRETCH_SECONDS / (way.moments + 1));
  const untilNext = nextUs - timeUs - LEAD * share * usualFlightUs;
  // The initial state is no moment to slow down for.
  const sinceLast = lastUs > 0 ? timeUs - lastUs - TRAIL * share * usualFlightUs : Infinity;
  const distanceUs = Math.max(0, Math.min(untilNext, sinceLast));
  const stretchUs = Math.min(nextUs, way.toUs) - Math.max(0, lastUs);
  const quiet = Math.max(slow * LEAST_QUIET_FACTOR, stretchUs / 1e6 / (QUIET_SECONDS * share));
  return Math.min(1000, Math.max(0.001, Math.min(quiet, slow + distanceUs / 1e6 / (RAMP_SECONDS * share))));
}
