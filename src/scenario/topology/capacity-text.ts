/** Formats a capacity estimate for the command line and the web app. */
import { formatInstant, formatList, formatNumber, formatPercent, mean } from "../../base/index.ts";
import type { CapacityEstimate, ResourceEstimate } from "./capacity.ts";

export interface CapacityText {
  readonly headline: string;
  /** One row per entry of `CapacityEstimate.resources`. */
  readonly rows: readonly CapacityRow[];
  /** Sentences that state the assumptions. */
  readonly notes: readonly string[];
  /** A sentence that says what the simulated values cover. Absent if there are none. */
  readonly simulated?: string;
}

/** Loads are in requests per second, and the demand is in milliseconds. A cell without a value is a dash. */
interface CapacityRow {
  readonly system: string;
  readonly resource: string;
  readonly load: string;
  readonly demand: string;
  readonly utilization: string;
  readonly headroom: string;
  readonly simulatedLoad: string;
  readonly simulatedUtilization: string;
  /** The highest estimated utilization, for sorting. Infinity if it is unknown, and undefined without a resource. */
  readonly peak: number | undefined;
}

const NONE = "–";
/** More headroom than this is not shown as a number. */
const MAX_HEADROOM = 10;
/** Bounds that differ by less than this factor are shown as their mean. */
const MIN_RANGE = 1.05;

export function describeCapacity(estimate: CapacityEstimate): CapacityText {
  const { resources, hasClosedLoop, omitted, simulated } = estimate;
  const hasRange = resources.some(({ load, utilization }) => isRange(load) || isRange(utilization));
  const notes = [
    "Estimates are for each client group's highest rate, spread evenly over replicas, without faults, retries, queueing or the limits in call policies.",
    "Headroom is the growth in load at which a resource saturates.",
    hasRange &&
      "A range extends from the best case (cache hits, full batches, the fastest replica, parallel steps without stragglers, calls that timeouts cut short) to the worst case.",
    resources.some(({ includesWaiting }) => includesWaiting) &&
      "~ marks a resource that is held while requests wait for another one. Queueing there raises its demand, and rejections lower it.",
    resources.some(({ resource }) => resource === "rateLimit") &&
      "The demand of a rate limit is the time in which it admits one request: 1 divided by its rate.",
    ...resources.map(
      ({ system, resource, whyUnknown }) =>
        whyUnknown !== undefined &&
        `The utilization of ${system} (${resource!}) is unknown, because ${whyUnknown}.`,
    ),
    ...resources.map(
      ({ system, resource, isShared }) =>
        isShared === true &&
        `The utilization of ${system} (${resource!}) counts only exclusive holders.${simulated ? " It has no simulated value, because a run also counts shared holders." : ""}`,
    ),
    hasClosedLoop &&
      "Queueing lowers the load of closed-loop clients. Rejections and timeouts raise it, because those requests return sooner.",
    omitted.length > 0 && `Not included: ${formatList(omitted)}.`,
  ];
  return {
    headline: formatHeadline(estimate),
    rows: resources.map(formatRow),
    notes: notes.filter((note) => note !== false),
    ...(simulated && {
      simulated: `Simulated values are means over ${simulated.isComplete ? "the run's" : "the unfinished run's first"} ${formatInstant(simulated.untilUs)}, including any faults, retries and changes in load. A utilization omits the time in which a replica is down.`,
    }),
  };
}

function formatHeadline({ bottleneck, resources, omitted }: CapacityEstimate): string {
  if (bottleneck !== undefined) {
    const { system, resource, utilization } = formatRow(bottleneck);
    return `Estimated bottleneck: ${system} (${resource}), at ${utilization} utilization${omitted.length === 0 ? "" : " (incomplete; see the notes)"}`;
  }
  const unknown = resources.find(({ resource, utilization }) => resource !== undefined && !utilization);
  if (unknown !== undefined)
    return `The bottleneck is unknown: the capacity of ${unknown.system} can only be simulated`;
  if (resources.some(({ utilization }) => (utilization?.[1] ?? 0) > 0))
    return "The bottleneck is unknown: it differs between the best and the worst case";
  return resources.some(({ load }) => load[1] > 0)
    ? "No estimate: the load uses no resource with a known capacity"
    : "No estimate: no client sends a steady load";
}

function formatRow(row: ResourceEstimate): CapacityRow {
  const { system, resource, load, demandUs, utilization, simulated } = row;
  const prefix = row.includesWaiting === true ? "~ " : "";
  const headroom = (used: number): string =>
    1 / used - 1 > MAX_HEADROOM ? `> ${percent(MAX_HEADROOM)}` : percent(1 / used - 1);
  const used = `${prefix}${formatBounds(utilization, percent)}`;
  return {
    system,
    resource: resource ?? NONE,
    load: formatBounds(load, formatNumber),
    demand: formatBounds(demandUs, (us) => formatNumber(us / 1e3)),
    utilization: resource !== undefined && utilization === undefined ? "unknown" : used,
    headroom: `${prefix}${formatBounds(utilization?.toReversed(), headroom)}`,
    simulatedLoad: simulated === undefined ? NONE : formatNumber(simulated.load),
    simulatedUtilization: simulated?.utilization === undefined ? NONE : percent(simulated.utilization),
    peak: resource === undefined ? undefined : (utilization?.[1] ?? Infinity),
  };
}

const percent = (fraction: number): string => formatPercent(fraction, Math.abs(fraction) < 0.01 ? 2 : 0);

function isRange(bounds: readonly number[] = [0]): boolean {
  return Math.max(...bounds) > MIN_RANGE * Math.min(...bounds);
}

function formatBounds(bounds: readonly number[] | undefined, format: (value: number) => string): string {
  if (bounds === undefined) return NONE;
  return isRange(bounds) ? Array.from(new Set(bounds.map(format))).join(" to ") : format(mean(bounds));
}
