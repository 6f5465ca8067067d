import type { ReactNode } from "react";
import { UNKNOWN_CAPACITY, type Capacity, type LoadSearchPlan } from "../../../experiments/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { formatRateBound, formatRequestRate } from "./threshold-labels.ts";
import { loadZones } from "./chart-data.ts";
import type { ThresholdSearchState } from "./search-threshold.ts";

/** Height of the load band (the load axis that `LoadBand` draws), including its labels. */
export const BAND_HEIGHT = 72;
/** Horizontal padding, in pixels, of the label on a segment of the load axis, such as "recovers" or "over capacity". */
const ZONE_GAP = 8;
/** Approximate width of a label character, in pixels. */
const CHAR_WIDTH = 6;
const PROJECTOR_CHAR_WIDTH = 10;

/**
 * The labels for each range of request rates on the load axis, by outcome, longest first. The first label that fits is
 * shown.
 */
const ZONE_LABELS = {
  unknown: [],
  safe: ["recovers on its own", "recovers"],
  unconfirmed: ["most runs recover, no safe load confirmed", "most runs recover"],
  risky: ["may not recover", "at risk"],
  fragile: ["metastable: no recovery after a fault", "no recovery after a fault", "no recovery"],
  nearCapacity: ["no recovery, may be over capacity", "may be over capacity"],
  overCapacity: ["over capacity even without faults", "over capacity"],
} as const satisfies Record<string, readonly string[]>;

interface Props {
  readonly plan: LoadSearchPlan;
  readonly searchState: ThresholdSearchState;
  readonly scale: (load: number) => number;
  readonly top: number;
}

/** Returns the request rate at the right end of the chart's load axis. */
export function topOfBand(
  { vary: [, range], load }: LoadSearchPlan,
  { capacity: { high } = UNKNOWN_CAPACITY }: ThresholdSearchState,
): number {
  const maxLoad = Math.max(range.high, load * 1.1, high === Infinity ? 0 : high * 1.3);
  return Number(maxLoad.toPrecision(2));
}

/** Draws the load axis, divided into zones where the system recovers, is metastable, or is overloaded. */
export function LoadBand({ plan, searchState, scale, top }: Props): ReactNode {
  const { result, capacity = UNKNOWN_CAPACITY } = searchState;
  const charWidth = useTheme((state) => state.isProjector) ? PROJECTOR_CHAR_WIDTH : CHAR_WIDTH;
  return (
    <g className="load-band">
      {loadZones(plan, searchState, top).map(({ id, from, to }) => {
        const [x, right] = [scale(from) + (from === 0 ? 0 : 3), scale(to) - (to === top ? 0 : 3)];
        const label = ZONE_LABELS[id].find(({ length }) => right - x > length * charWidth + ZONE_GAP);
        return (
          <g key={id}>
            <path className={`zone ${id}`} d={`M${x} 34H${right}`} />
            {label !== undefined && (
              <text x={x + (from === 0 ? 0 : ZONE_GAP)} y="16">
                {label}
              </text>
            )}
          </g>
        );
      })}
      <Marks {...{ plan, scale, top, capacity }} point={result?.point} />
    </g>
  );
}

interface MarksProps extends Pick<Props, "plan" | "scale" | "top"> {
  readonly point: number | undefined;
  readonly capacity: Capacity;
}

/**
 * The minimum distance between labels on the load axis, in pixels. It allows for a label that has text after its
 * number, such as "500, this run".
 */
const NUMBER_WIDTH = 64;

function Marks({ plan: { load }, point, scale, top, capacity }: MarksProps): ReactNode {
  const middle = (capacity.low + capacity.high) / 2;
  const currentLoadX = scale(load);
  const isNear = (other: number | undefined): boolean =>
    other !== undefined && Math.abs(scale(other) - currentLoadX) < NUMBER_WIDTH;
  const isFree = (value: number): boolean =>
    ![load, point ?? Infinity].some((other) => Math.abs(scale(other) - scale(value)) < NUMBER_WIDTH);
  return (
    <>
      {point !== undefined && (
        <>
          <path className="cut" d={`M${scale(point)} 20V48`} />
          <text className="point" x={scale(point)} y="64" textAnchor="middle">
            {formatRequestRate(point)}
          </text>
        </>
      )}
      <circle cx={currentLoadX} cy="34" r="7" />
      {!isNear(point) && (
        <text x={currentLoadX} y="64" textAnchor="middle">
          {formatRequestRate(load)}, this run
        </text>
      )}
      {isFree(0) && (
        <text className="quiet" x={scale(0)} y="64">
          0
        </text>
      )}
      {capacity.high < top && isFree(middle) && scale(top) - scale(middle) > 2 * NUMBER_WIDTH && (
        <text className="quiet" x={scale(middle)} y="64" textAnchor="middle">
          {formatRateBound(capacity.low, Math.floor)}–{formatRateBound(capacity.high, Math.ceil)}
        </text>
      )}
      {isFree(top) && (
        <text className="quiet" x={scale(top)} y="64" textAnchor="end">
          {formatInteger(top)}
          {scale(top) - currentLoadX > 2 * NUMBER_WIDTH && " per second"}
        </text>
      )}
    </>
  );
}

/**
 * Renders the legend for the ranges on the load axis. The legend is needed because a narrow range has no room for its
 * own label.
 */
export function BandLegend({ load }: Pick<LoadSearchPlan, "load">): ReactNode {
  return (
    <ul className="band-legend">
      {(["safe", "unconfirmed", "risky", "fragile", "nearCapacity", "overCapacity"] as const).map((id) => (
        <li key={id}>
          <svg width="28" height="8" aria-hidden="true">
            <path className={`zone ${id}`} d="M0 4H28" />
          </svg>
          {ZONE_LABELS[id][0]}
        </li>
      ))}
      <li>
        <svg width="28" height="16" aria-hidden="true">
          <circle cx="14" cy="8" r="6" />
        </svg>
        this run, {formatRequestRate(load)} per second
      </li>
    </ul>
  );
}
