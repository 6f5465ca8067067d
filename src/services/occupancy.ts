/**
 * The exact integral of N(t), the number of requests in a system. Plain data. Times are in microseconds and must not
 * decrease.
 *
 * Little's law holds exactly: the area equals the total time that all requests have spent in the system, including
 * those still in it.
 */
export interface Occupancy {
  count: number;
  /** The integral of the number of requests in the system over time, from `startUs` to `sinceUs`. */
  areaUs: number;
  sinceUs: number;
  readonly startUs: number;
}

export function createOccupancy(nowUs: number): Occupancy {
  return { count: 0, areaUs: 0, sinceUs: nowUs, startUs: nowUs };
}

export function changeOccupancy(occupancy: Occupancy, by: number, nowUs: number): void {
  occupancy.areaUs += occupancy.count * (nowUs - occupancy.sinceUs);
  occupancy.sinceUs = nowUs;
  occupancy.count += by;
}

/** Returns the integral of the number of requests in the system over time, up to `nowUs`. */
export function areaUntil({ areaUs, count, sinceUs }: Occupancy, nowUs: number): number {
  return areaUs + count * (nowUs - sinceUs);
}
