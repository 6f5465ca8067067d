import type { DocumentAddress } from "../../run/worker-pool/run-source.ts";
import { runAddress } from "../../shared/navigation/route.ts";

export function failuresHash({ of, seed, set = [] }: DocumentAddress): string {
  const query = new URLSearchParams();
  if (seed !== undefined) query.set("seed", seed);
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  const text = query.toString();
  return `#/failures/${of}${text === "" ? "" : `?${text}`}`;
}

/** Parses the path after `#/failures/` and its query string. Inverse of `failuresHash`. */
export function readFailuresAddress(of: string, query: string): DocumentAddress {
  const { seed, set } = runAddress(of, query);
  return { of, ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
}
