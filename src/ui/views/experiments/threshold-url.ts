import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import { parseRunUrlParams } from "../../shared/navigation/route.ts";

/** URL state of a search for the highest load at which a scenario recovers on its own. */
export interface ThresholdUrl extends ScenarioRef {
  /** Range of loads to search, such as `100/s..900/s`. */
  readonly range?: string;
}

export function thresholdHash({ of, seed, set = [], range }: ThresholdUrl): string {
  const query = new URLSearchParams();
  if (seed !== undefined) query.set("seed", seed);
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  if (range !== undefined) query.set("range", range);
  const text = query.toString();
  return `#/threshold/${of}${text === "" ? "" : `?${text}`}`;
}

/** Parses the path after `#/threshold/` and its query string. Inverse of `thresholdHash`. */
export function parseThresholdUrl(of: string, query: string): ThresholdUrl {
  const { seed, set } = parseRunUrlParams(of, query);
  const range = new URLSearchParams(query).get("range");
  return {
    of,
    ...(seed === undefined ? {} : { seed }),
    ...(set === undefined ? {} : { set }),
    ...(range === null ? {} : { range }),
  };
}
