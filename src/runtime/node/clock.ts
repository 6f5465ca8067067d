/**
 * A node's physical clock, with an offset, a drift in parts per million, and steps. Plain data.
 *
 * The reading is `localUs + floor(elapsed * (1 + driftPpm / 10^6))`, where `elapsed` counts from `sinceUs`. Timers run
 * at the clock's rate and ignore its steps. A change of drift applies only to timers that are set after it.
 */
export interface Clock {
  /** Virtual time of the last change, µs. */
  sinceUs: number;
  /** The clock's reading at `sinceUs`, in microseconds. */
  localUs: number;
  /** Positive for a clock that runs fast. Must be greater than -10^6. */
  driftPpm: number;
  hasSteppedBack?: true;
}

export function createClock(offsetUs = 0, driftPpm = 0): Clock {
  return { sinceUs: 0, localUs: offsetUs, driftPpm };
}

export function readClock(clock: Clock, nowUs: number): number {
  const elapsedUs = nowUs - clock.sinceUs;
  return clock.localUs + (clock.driftPpm === 0 ? elapsedUs : Math.floor(elapsedUs * rate(clock)));
}

/** Converts a duration on this clock to virtual time, in microseconds. */
export function toVirtualUs(clock: Clock, localUs: number): number {
  return clock.driftPpm === 0 ? localUs : Math.round(localUs / rate(clock));
}

export function stepClock(clock: Clock, nowUs: number, byUs: number): void {
  clock.localUs = readClock(clock, nowUs) + byUs;
  if (byUs < 0) clock.hasSteppedBack = true;
  clock.sinceUs = nowUs;
}

export function setDrift(clock: Clock, nowUs: number, driftPpm: number): void {
  clock.localUs = readClock(clock, nowUs);
  clock.sinceUs = nowUs;
  clock.driftPpm = driftPpm;
}

function rate(clock: Clock): number {
  return 1 + clock.driftPpm / 1_000_000;
}
