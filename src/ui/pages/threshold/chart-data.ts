import { group } from "d3";
import type { ThresholdRun, ThresholdSearchState } from "./search-threshold.ts";
import { UNKNOWN_CAPACITY, type LoadSearchPlan } from "../../../experiments/index.ts";

/** The runs at one load, ordered as recovered, not recovered, and inconclusive. */
export interface RunColumn {
  readonly at: number;
  readonly runs: readonly ThresholdRun[];
  /**
   * Number of runs that recovered (`recovered`) and of runs with a known outcome (`conclusive`). 0 ≤ recovered ≤
   * conclusive.
   */
  readonly recovered: number;
  readonly conclusive: number;
}

/** Groups the runs by load, in ascending order. */
export function runColumns(runs: readonly ThresholdRun[]): RunColumn[] {
  return Array.from(
    group(runs, (run) => run.at),
    ([at, runsAtLoad]) => ({
      at,
      runs: runsAtLoad.toSorted((a, b) => rank(a) - rank(b)),
      recovered: runsAtLoad.filter(({ didHold }) => didHold === true).length,
      conclusive: runsAtLoad.filter(({ didHold }) => didHold !== undefined).length,
    }),
  ).sort((a, b) => a.at - b.at);
}

/**
 * Number of unanimous columns (loads at which all runs had the same outcome) to show on each side of the threshold.
 * More would add no information.
 */
const UNANIMOUS_COLUMNS = 3;

/**
 * Selects the columns of the chart to draw, where each column holds the runs at one load. Returns at most `maxColumns`
 * of them: those nearest to the threshold load `point`, or those with the lowest loads if the threshold is not yet
 * known.
 */
export function columnsNear(
  columns: readonly RunColumn[],
  point: number | undefined,
  maxColumns: number,
): readonly RunColumn[] {
  if (point === undefined) return columns.slice(0, maxColumns);
  const isMixed = ({ recovered, conclusive }: RunColumn): boolean => recovered > 0 && recovered < conclusive;
  const above = columns.findIndex(({ at }) => at > point);
  const middle = above < 0 ? columns.length : above;
  const first = columns.findIndex(isMixed);
  const last = columns.findLastIndex(isMixed);
  const from = Math.max(0, Math.min(first < 0 ? middle : first, middle) - UNANIMOUS_COLUMNS);
  const near = columns.slice(from, Math.max(last + 1, middle) + UNANIMOUS_COLUMNS);
  return near
    .toSorted((a, b) => Math.abs(a.at - point) - Math.abs(b.at - point))
    .slice(0, maxColumns)
    .sort((a, b) => a.at - b.at);
}

function rank({ didHold, seed }: ThresholdRun): number {
  const kind = didHold === true ? 0 : didHold === false ? 1 : 2;
  return kind * 1e9 + Number(seed);
}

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
 * Divides the loads from 0 to `top` into ranges with the same outcome, such as "recovers" or "over capacity", in
 * ascending order. To classify loads that were not tested, it assumes only that a higher load never makes recovery more
 * likely.
 */
export function loadZones(
  { vary: [, range] }: Pick<LoadSearchPlan, "vary">,
  { result, capacity = UNKNOWN_CAPACITY }: Pick<ThresholdSearchState, "result" | "capacity">,
  top: number,
): readonly LoadZone[] {
  const end = Math.min(top, capacity.high);
  /**
   * The system is taken not to recover at any request rate above `from`. Splits those rates into three ranges by
   * comparing them with the system's capacity, which is known only as an interval:
   *
   * - `fragile`: below the interval
   * - `nearCapacity`: within the interval
   * - `overCapacity`: above the interval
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
  /**
   * Splits a range of request rates into `safe` and `risky` parts. Most runs recover at every rate in the range.
   *
   * The split point is the rate at which the search confirmed that recovery is highly probable. The `risky` part is the
   * one that borders on the rates at which most runs fail to recover. If the search confirmed no rate, the whole range
   * is `unconfirmed`.
   */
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
