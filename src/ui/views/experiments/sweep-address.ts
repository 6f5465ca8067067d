import type { DocumentAddress } from "../../run/worker-pool/run-source.ts";
import { runAddress, type Settings } from "../../shared/navigation/route.ts";

/** A document, what varies in it, and what is looked at. */
export interface SweepAddress extends DocumentAddress {
  /** Parameters or document paths, with their values as `readValues` takes them. */
  readonly vary: Settings;
  /** Only so many of the combinations, as `--sample` has it. */
  readonly sample?: string;
  /** Measured beside the metrics that the document names. */
  readonly metrics?: readonly string[];
  /** Runs of each combination. Absent as long as nothing was run: who opens an address with them wants the result. */
  readonly seeds?: number;
  /** The metric, check or claim that is shown, by its column's name. */
  readonly show?: string;
  /** Another metric, against which it is drawn. */
  readonly against?: string;
  /** The selected combination, from 0. */
  readonly cell?: number;
  /** Instead of a sweep: the cheapest combination that keeps this objective, and what it costs. */
  readonly keep?: string;
  readonly cost?: string;
  /** Instead of a sweep: which of the settings matter at all. */
  readonly matter?: true;
}

export function sweepHash({ of, seed, set = [], vary, metrics = [], ...rest }: SweepAddress): string {
  const query = new URLSearchParams();
  if (seed !== undefined) query.set("seed", seed);
  for (const [path, value] of set) query.append("set", `${path}=${value}`);
  for (const [path, values] of vary) query.append("vary", `${path}=${values}`);
  for (const metric of metrics) query.append("metric", metric);
  for (const [name, value] of Object.entries(rest))
    if (value !== undefined && value !== "") query.set(name, String(value));
  const text = query.toString();
  return `#/sweep/${of}${text === "" ? "" : `?${text}`}`;
}

/** The way back: what follows `#/sweep/`, and the part after its `?`. */
export function readSweepAddress(of: string, query: string): SweepAddress {
  const { seed, set } = runAddress(of, query);
  const fields = new URLSearchParams(query);
  const vary = fields.getAll("vary").flatMap((text): [string, string][] => {
    const at = text.indexOf("=");
    return at > 0 ? [[text.slice(0, at), text.slice(at + 1)]] : [];
  });
  const metrics = fields.getAll("metric");
  const [seeds, cell] = [countOf(fields.get("seeds")), countOf(fields.get("cell"))];
  const words = (["sample", "show", "against", "keep", "cost"] as const).flatMap((name) => {
    const text = fields.get(name);
    return text === null ? [] : [[name, text] as const];
  });
  return {
    of,
    vary,
    ...(seed === undefined ? {} : { seed }),
    ...(set === undefined ? {} : { set }),
    ...(metrics.length === 0 ? {} : { metrics }),
    ...(seeds === undefined || seeds === 0 ? {} : { seeds }),
    ...(cell === undefined ? {} : { cell }),
    ...Object.fromEntries(words),
    ...(fields.has("matter") ? { matter: true } : {}),
  };
}

function countOf(text: string | null): number | undefined {
  return text !== null && /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}
