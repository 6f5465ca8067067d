import { UNKNOWN_CAPACITY, type LoadSearchPlan } from "../../../experiments/index.ts";
import type { ThresholdSearchState } from "./search-threshold.ts";

/**
 * A range of loads with the same outcome.
 *
 * - `unknown`: the runs say nothing about these loads.
 * - `safe`: the system recovers, and the load is statistically confirmed to be safe.
 * - `unconfirmed`: most runs recover, but the search has not confirmed any load as safe.
 * - `risky`: most runs recover, but the load is outside the range that was confirmed to be safe.
 * - `fragile`: the system works until a fault occurs and then does not recover (a metastable failure).
 * - `nearCapacity`: the system does not recover and may fail even without a fault.
 * - `overCapacity`: the load exceeds the system's capacity.
 */
export interface LoadZone {
  readonly id: "unknown" | "safe" | "unconfirmed" | "risky" | "fragile" | "nearCapacity" | "overCapacity";
  readonly from: number;
  readonly to: number;
}

/**
 * Divides the loads from 0 to `top` into zones, in ascending order. To classify loads that were not tested, it assumes
 * only that a higher load never makes recovery more likely.
 */
export function loadZones(
  { vary: [, range] }: Pick<LoadSearchPlan, "vary">,
  { result, capacity = UNKNOWN_CAPACITY }: Pick<ThresholdSearchState, "result" | "capacity">,
  top: number,
): readonly LoadZone[] {
  const end = Math.min(top, capacity.high);
  /**
   * Splits the loads at which the system does not recover into three zones. The dividers are the lower and upper bounds
   * of the measured capacity.
   */
  const failing = (from: number): readonly LoadZone[] => {
    const sustained = Math.max(from, Math.min(end, capacity.low));
    return [
      { id: "fragile", from, to: sustained },
      { id: "nearCapacity", from: sustained, to: end },
      { id: "overCapacity", from: end, to: top },
    ];
  };
  const safe = result?.safe?.value;
  /** Splits the loads at which the system recovers into two zones, divided at the load that is confirmed to be safe. */
  const recovering = (from: number, to: number): readonly LoadZone[] => {
    if (safe === undefined) return [{ id: "unconfirmed", from, to }];
    const isRising = result?.holds === "from";
    return [
      { id: isRising ? "risky" : "safe", from, to: safe },
      { id: isRising ? "safe" : "risky", from: safe, to },
    ];
  };
  const zones = (): readonly LoadZone[] => {
    switch (result?.kind) {
      case "found": {
        const point = result.point!;
        if (result.holds === "from")
          return [
            { id: "unknown", from: 0, to: range.low },
            { id: "fragile", from: range.low, to: point },
            ...recovering(point, range.high),
            { id: "unknown", from: range.high, to: top },
          ];
        return [...recovering(0, point), ...failing(point)];
      }
      case "everywhere":
        return [...recovering(0, range.high), { id: "unknown", from: range.high, to: top }];
      case "nowhere": {
        const minLoad = Math.min(range.low, end);
        return [{ id: "unknown", from: 0, to: minLoad }, ...failing(minLoad)];
      }
      default:
        return [{ id: "unknown", from: 0, to: top }];
    }
  };
  return zones().filter(({ from, to }) => to > from);
}
