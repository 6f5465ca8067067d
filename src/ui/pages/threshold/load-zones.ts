import type { LoadQuestion } from "../../../experiments/index.ts";
import { UNKNOWN_CAPACITY } from "./capacity.ts";
import type { BoundarySoFar } from "./search-boundary.ts";

/** Loads with one fate. `unconfirmed`: most runs recover, and no safe load is known yet. `risky`: most runs recover, but the load is not confirmed to be safe. `fragile`: it works until something happens, and then stays down. `nearCapacity`: it stays down, and may not work even without a fault. `tooMuch`: it never works. */
export interface LoadZone {
  readonly id: "unknown" | "back" | "unconfirmed" | "risky" | "fragile" | "nearCapacity" | "tooMuch";
  readonly from: number;
  readonly to: number;
}

/** What is known of all loads from 0 up to `top`, ascending. Nothing is said of loads beyond those that were tried, but that more load does not help. */
export function loadZones(
  { vary: [, range] }: Pick<LoadQuestion, "vary">,
  { result, capacity = UNKNOWN_CAPACITY }: Pick<BoundarySoFar, "result" | "capacity">,
  top: number,
): readonly LoadZone[] {
  const end = Math.min(top, capacity.high);
  /** Splits loads at which most runs do not recover at the bounds of the capacity. */
  const failing = (from: number): readonly LoadZone[] => {
    const sustained = Math.max(from, Math.min(end, capacity.low));
    return [
      { id: "fragile", from, to: sustained },
      { id: "nearCapacity", from: sustained, to: end },
      { id: "tooMuch", from: end, to: top },
    ];
  };
  const safe = result?.safe?.value;
  /** Splits loads at which most runs recover at the safe load. */
  const recovering = (from: number, to: number): readonly LoadZone[] => {
    if (safe === undefined) return [{ id: "unconfirmed", from, to }];
    const isRising = result?.holds === "from";
    return [
      { id: isRising ? "risky" : "back", from, to: safe },
      { id: isRising ? "back" : "risky", from: safe, to },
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
        const least = Math.min(range.low, end);
        return [{ id: "unknown", from: 0, to: least }, ...failing(least)];
      }
      default:
        return [{ id: "unknown", from: 0, to: top }];
    }
  };
  return zones().filter(({ from, to }) => to > from);
}
