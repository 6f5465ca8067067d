import type { EventFields } from "../../kernel/index.ts";

/**
 * A node's physical clock, with an offset, a drift in parts per million, and steps. Plain data.
 *
 * The reading is `localUs + floor(elapsed * (1 + driftPpm / 10^6))`, where `elapsed` counts from `sinceUs`. Timers run
 * at the clock's rate and ignore its steps. A change of drift applies only to timers that are set after it.
 */
export interface Clock {
  /** The virtual time at which the clock last stepped or its drift last changed, in microseconds. */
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

/**
 * Measures the progress of a node's work. It advances by one microsecond per microsecond on a healthy node, more slowly
 * under `slow-node`, and not at all during a `pause`. Timers listed in `Program.timing.workTimers` run on this clock. Plain data.
 */
export interface WorkClock {
  /** Virtual time of the last change of speed, µs. */
  readonly sinceUs: number;
  /**
   * The clock's reading at virtual time `sinceUs`, in microseconds of work. For example, a node that has run at half
   * speed for 10 ms has a reading of 5,000.
   */
  readonly workUs: number;
  /**
   * How many times slower than normal the node runs. With a value of 3, a task that normally takes 1 ms takes 3 ms.
   * Infinity while the node is paused.
   */
  readonly slowdown: number;
  /**
   * The service-time timers that a `pause` fault has suspended, in the order in which they are due. Empty unless the
   * node is paused.
   */
  readonly suspended: readonly SuspendedTimer[];
}

export interface SuspendedTimer extends EventFields {
  /** Remaining work, µs. */
  readonly remainingUs: number;
}

export const INITIAL_WORK_CLOCK: WorkClock = { sinceUs: 0, workUs: 0, slowdown: 1, suspended: [] };

export function readWorkClock({ sinceUs, workUs, slowdown }: WorkClock, nowUs: number): number {
  return workUs + (nowUs - sinceUs) / slowdown;
}

/**
 * Returns the virtual time needed for `workUs` of work, rounded up to whole microseconds. A small tolerance keeps
 * floating-point error from adding a microsecond.
 */
export function workDurationUs({ slowdown }: WorkClock, workUs: number): number {
  return workUs <= 0 ? 0 : Math.max(1, Math.ceil(workUs * slowdown - 1e-3));
}
