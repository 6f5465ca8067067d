import type { DocumentAddress } from "../../run/worker-pool/run-source.ts";
import { runAddress } from "../../shared/navigation/route.ts";

/** A document, and the question up to which load it comes back by itself. */
export interface BoundaryAddress extends DocumentAddress {
  /** The loads among which the answer is searched: `100/s..900/s`. */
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

/** The way back: what follows `#/boundary/`, and the part after its `?`. */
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
