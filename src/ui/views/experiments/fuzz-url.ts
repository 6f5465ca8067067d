import type { ScenarioRef } from "../../run/worker-pool/run-source.ts";
import { parseRunUrlParams } from "../../shared/navigation/route.ts";

export function fuzzHash({ of, seed, set = [] }: ScenarioRef): string {
  const query = new URLSearchParams();
  if (seed !== undefined) query.set("seed", seed);
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  const text = query.toString();
  return `#/fuzz/${of}${text === "" ? "" : `?${text}`}`;
}

/** Parses the path after `#/fuzz/` and its query string. Inverse of `fuzzHash`. */
export function parseFuzzUrl(of: string, query: string): ScenarioRef {
  const { seed, set } = parseRunUrlParams(of, query);
  return { of, ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
}
