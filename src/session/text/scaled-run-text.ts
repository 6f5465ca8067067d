/** The wording of a scaled run, which the CLI and the web app share. */
import { formatList, formatNumber, formatPercent } from "../../base/index.ts";
import {
  agreesWithFullSize,
  describeScale,
  type ScaledMetric,
  type ScaledRunResult,
} from "../../experiments/index.ts";
import { isBooleanMetric, maxOfMetric } from "../../scenario/index.ts";
import { formatMetric } from "./format-metric.ts";

interface Section<Row> {
  readonly title: string;
  readonly rows: readonly Row[];
}

interface MetricRow {
  readonly name: string;
  /** The estimate with its unit, or a dash. */
  readonly value: string;
  /** Empty if there is no estimate. */
  readonly error: string;
  /** Why there is no estimate, unless the headline gives the reason, or what the estimate leaves out. */
  readonly reason?: string;
  /** The value in the full-size run, if that run finished. */
  readonly fullSize: string | undefined;
}

export interface ScaledRunText {
  /** Labels the result as scaled, or says why there is none. */
  readonly headline: string;
  /** The outcome of the full-size run. Undefined if none was requested. */
  readonly confirmation: string | undefined;
  readonly scales: string;
  readonly checks: string;
  readonly metrics: Section<MetricRow>;
  readonly claims: Section<ScaledRunResult["claims"][string] & { readonly name: string }>;
  readonly omitted: Section<[name: string, reason: string]>;
}

/** @param confirms - Whether a full-size run was requested. */
export function describeScaledRun(result: ScaledRunResult, confirms: boolean): ScaledRunText {
  const { scales, metrics, claims, omitted, whyUnknown } = result;
  return {
    headline:
      whyUnknown === undefined ? "Scaled result, in full-size figures." : `No scaled result: ${whyUnknown}.`,
    confirmation: confirms ? describeConfirmation(result) : undefined,
    scales: scales.map(describeScale).join(" and "),
    checks: "not evaluated in scaled runs",
    metrics: {
      title: "Metrics: estimate for a full-size run, and its error",
      rows: Object.entries(metrics).map(([name, metric]) => toMetricRow(name, metric, whyUnknown)),
    },
    claims: {
      title: "Claims: decided only if the errors, and slightly less or more load, do not change the verdict",
      rows: Object.entries(claims).map(([name, claim]) => ({ name, ...claim })),
    },
    omitted: { title: "Not estimated", rows: Object.entries(omitted) },
  };
}

/** Returns a warning if scaling saves no work. `cost` is `ScaledRun.cost`. */
export function describeScaledRunCost(cost: number): string | undefined {
  return cost > 1
    ? `at this scale, the scaled runs cost as much as ${formatNumber(cost)} full-size runs, so one full-size run is faster.`
    : undefined;
}

function describeConfirmation({ metrics, isConfirmed }: ScaledRunResult): string {
  const isPartial = Object.values(metrics).some(({ value }) => value === undefined);
  if (isConfirmed === true)
    return `Confirmed${isPartial ? " for the metrics that have an estimate" : ""}: a full-size run lies within the errors.`;
  if (isConfirmed === false) {
    const missed = Object.keys(metrics).filter((name) => !agreesWithFullSize(metrics[name]!));
    return `Contradicted: a full-size run ${missed.length === 0 ? "gives a claim another verdict" : `lies outside the error of ${formatList(missed, " and ")}`}.`;
  }
  return Object.values(metrics).some(({ fullSize }) => fullSize !== undefined)
    ? "Use the values of the full-size run."
    : "Not confirmed: the full-size run was stopped, or exceeded run.limits.";
}

function toMetricRow(name: string, metric: ScaledMetric, commonReason: string | undefined): MetricRow {
  const { value, error, whyUnknown, inFlight } = metric;
  const fullSize =
    metric.fullSize === null
      ? "–"
      : metric.fullSize === undefined
        ? undefined
        : formatMetric(name, metric.fullSize);
  if (value === undefined)
    return {
      name,
      value: "–",
      error: "",
      ...(whyUnknown !== commonReason && { reason: whyUnknown! }),
      fullSize,
    };
  return {
    name,
    value: formatMetric(name, value),
    error: isBooleanMetric(name) ? "in every scaled run" : formatError(name, value, error!),
    ...(inFlight !== undefined && {
      reason: `leaves out ${formatPercent(inFlight, 0)} of the requests, which are still in flight`,
    }),
    fullSize,
  };
}

/** Adds the interval if the error extends beyond the values that the metric can have. */
function formatError(name: string, value: number, error: number): string {
  const [low, high] = [Math.max(0, value - error), Math.min(maxOfMetric(name), value + error)];
  const isClamped = low > value - error || high < value + error;
  return `± ${formatMetric(name, error)}${isClamped ? ` (${formatMetric(name, low)} to ${formatMetric(name, high)})` : ""}`;
}
