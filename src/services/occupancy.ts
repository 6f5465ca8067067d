/**
 * The exact integral of N(t), the number of requests in a system. Plain data. Times are in microseconds and must not
 * decrease.
 *
 * Little's law holds exactly: the area equals the total time that all requests have spent in the system, including
 * those still in it.
 */
export interface Occupancy {
  inSystem: number;
  /** The integral of the number of requests in the system over time, from `startUs` to `sinceUs`. */
  areaUs: number;
  sinceUs: number;
  readonly startUs: number;
}

export function createOccupancy(nowUs: number): Occupancy {
  return { inSystem: 0, areaUs: 0, sinceUs: nowUs, startUs: nowUs };
}

export function changeOccupancy(occupancy: Occupancy, by: number, nowUs: number): void {
  occupancy.areaUs += occupancy.inSystem * (nowUs - occupancy.sinceUs);
  occupancy.sinceUs = nowUs;
  occupancy.inSystem += by;
}

/** Returns the integral of the number of requests in the system over time, up to `nowUs`. */
export function areaUntil({ areaUs, inSystem, sinceUs }: Occupancy, nowUs: number): number {
  return areaUs + inSystem * (nowUs - sinceUs);
}
