import type { EventFields } from "../../kernel/index.ts";

/**
 * Measures the progress of a node's work. It advances by one microsecond per microsecond on a healthy node, more slowly
 * under `slow-node`, and not at all during a `pause`. Timers listed in `Program.timing.workTimers` run on this clock. Plain data.
 */
export interface WorkClock {
  /** Virtual time of the last change of speed, µs. */
  readonly sinceUs: number;
  /** The reading at that time, µs. */
  readonly workUs: number;
  /** Virtual time per unit of work; Infinity while the node is paused. */
  readonly slowdown: number;
  /** The work timers of a paused node, in the order in which they are due. */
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
