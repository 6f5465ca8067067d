import type { DocumentAddress } from "../../run/worker-pool/run-source.ts";
import { runAddress } from "../../shared/navigation/route.ts";

/** URL state of a search for the highest load at which a scenario recovers on its own. */
export interface BoundaryAddress extends DocumentAddress {
  /** Range of loads to search, such as `100/s..900/s`. */
  readonly range?: string;
}

export function boundaryHash({ of, seed, set = [], range }: BoundaryAddress): string {
  const query = new URLSearchParams();
  if (seed !== undefined) query.set("seed", seed);
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  if (range !== undefined) query.set("range", range);
  const text = query.toString();
  return `#/boundary/${of}${text === "" ? "" : `?${text}`}`;
}

/** Parses the path after `#/boundary/` and its query string. Inverse of `boundaryHash`. */
export function readBoundaryAddress(of: string, query: string): BoundaryAddress {
  const { seed, set } = runAddress(of, query);
  const range = new URLSearchParams(query).get("range");
  return {
    of,
    ...(seed === undefined ? {} : { seed }),
    ...(set === undefined ? {} : { set }),
    ...(range === null ? {} : { range }),
  };
}
