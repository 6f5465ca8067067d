import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import { parseRunUrlParams, type Settings } from "../../shared/navigation/route.ts";
import { migrateSweepQuery } from "../../../scenario/migrate/v1-names.ts";

/** Returns the URL fragment of an experiment. Fields whose value is undefined are left out. */
export function formHash(
  page: string,
  { of, seed, set = [] }: ScenarioRef,
  fields: Iterable<readonly [name: string, value: string | undefined]> = [],
): string {
  const query = new URLSearchParams(seed === undefined ? {} : { seed });
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  for (const [name, value] of fields) if (value !== undefined) query.append(name, value);
  const text = query.toString();
  return `#/${page}/${of}${text === "" ? "" : `?${text}`}`;
}

/** Parses the scenario in an experiment's URL: the path after a prefix such as `#/fuzz/`, and the query string. */
export function parseScenarioRef(of: string, query: string): ScenarioRef {
  const { seed, set } = parseRunUrlParams(of, query);
  return { of, ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
}

/** URL state of a sweep: the scenario, the varied settings, and the displayed result. */
export interface SweepUrl extends ScenarioRef {
  /** Parameters or scenario paths, with their values in the syntax of `parseValueList`. */
  readonly vary: Settings;
  /** Limits the sweep to a sample of the combinations, like `--sample`. */
  readonly sample?: string;
  /** Metrics to measure in addition to those in the scenario. */
  readonly metrics?: readonly string[];
  /**
   * Number of runs, each with a different seed, for each combination of the values in `vary`. Opening a URL that has
   * this field starts the runs, so it is absent until the user starts the sweep.
   */
  readonly seeds?: number;
  /** Column name of the displayed metric, check or claim. */
  readonly show?: string;
  /** Second metric, plotted against `show` in a trade-off chart. */
  readonly against?: string;
  /** Zero-based index of the selected result, among all combinations of the values in `vary`. */
  readonly cell?: number;
  /** Constraint and cost for finding the cheapest combination instead of running a sweep. */
  readonly constraint?: string;
  readonly cost?: string;
  /** Whether to run a sensitivity analysis instead of a sweep. */
  readonly sensitivity?: true;
  /** The experiment that the form sets up, before it has started. Default: a sweep. */
  readonly form?: "sensitivity" | "optimize";
}

export function sweepHash(url: SweepUrl): string {
  const { of: _, seed: __, set: ___, vary, metrics = [], ...rest } = url;
  const fields = [
    ...vary.map(([path, values]) => ["vary", `${path}=${values}`] as const),
    ...metrics.map((metric) => ["metric", metric] as const),
    ...Object.entries(rest).flatMap(([name, value]) =>
      value === undefined || value === "" ? [] : [[name, String(value)] as const],
    ),
  ];
  // If the URL contains metric names, add `lightcone=2` to mark them as names from version 2 of the scenario format.
  // Otherwise, `parseSweepUrl` would treat them as version 1 names and translate them.
  const hasMetrics = fields.some(([name]) =>
    ["metric", "show", "against", "constraint", "cost"].includes(name),
  );
  return formHash("sweep", url, [...fields, ["lightcone", hasMetrics ? "2" : undefined]]);
}

/** Parses the path after `#/sweep/` and its query string. Inverse of `sweepHash`. */
export function parseSweepUrl(of: string, query: string): SweepUrl {
  const fields = new URLSearchParams(migrateSweepQuery([...new URLSearchParams(query)]));
  const vary = fields.getAll("vary").flatMap((text): [string, string][] => {
    const at = text.indexOf("=");
    return at > 0 ? [[text.slice(0, at), text.slice(at + 1)]] : [];
  });
  const metrics = fields.getAll("metric");
  const form = fields.get("form");
  const [seeds, cell] = [countIn(query, "seeds"), countIn(query, "cell")];
  const textFields = (["sample", "show", "against", "constraint", "cost"] as const).flatMap((name) => {
    const text = fields.get(name);
    return text === null ? [] : [[name, text] as const];
  });
  return {
    ...parseScenarioRef(of, query),
    vary,
    ...(metrics.length === 0 ? {} : { metrics }),
    ...(seeds === undefined || seeds === 0 ? {} : { seeds }),
    ...(cell === undefined ? {} : { cell }),
    ...Object.fromEntries(textFields),
    ...(form === "sensitivity" || form === "optimize" ? { form } : {}),
    ...(fields.has("sensitivity") ? { sensitivity: true } : {}),
  };
}

/** Returns the whole number in a field of a query string, or undefined if there is none. */
export function countIn(query: string, name: string): number | undefined {
  const text = new URLSearchParams(query).get(name) ?? "";
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

/** URL state of a search for the highest load at which a scenario recovers on its own. */
export interface ThresholdUrl extends ScenarioRef {
  /** Range of loads to search, such as `100/s..900/s`. */
  readonly range?: string;
  /** The value of `--scale`. Default: full size. */
  readonly scale?: string | undefined;
  /** Whether to test a scaled result at full size. */
  readonly confirm?: boolean | undefined;
}

export function thresholdHash(url: ThresholdUrl): string {
  const confirm = url.confirm === true ? "true" : undefined;
  return formHash("threshold", url, Object.entries({ range: url.range, scale: url.scale, confirm }));
}

/** Parses the path after `#/threshold/` and its query string. Inverse of `thresholdHash`. */
export function parseThresholdUrl(of: string, query: string): ThresholdUrl {
  const fields = new URLSearchParams(query);
  const [range, scale] = [fields.get("range"), fields.get("scale")];
  return {
    ...parseScenarioRef(of, query),
    ...(range !== null && { range }),
    ...(scale !== null && { scale, ...(fields.has("confirm") && { confirm: true }) }),
  };
}
