import { formatDuration, parseDuration } from "../../base/index.ts";
import type { DocumentData } from "../fuzz/subject.ts";

/**
 * A scenario in a form that is convenient to shrink, with numeric times. Faults with random or repeating times stay in
 * `rest` as written.
 */
export interface Sketch {
  readonly rest: DocumentData;
  readonly faults: readonly Entry[];
  readonly script: readonly Entry[];
  readonly untilUs: number;
}

/** A timed fault or operation. */
export interface Entry {
  readonly what: DocumentData;
  readonly atUs: number;
  /** The duration of a fault that ends automatically. */
  readonly forUs?: number;
}

export function toSketch(data: DocumentData): Sketch {
  const { faults: plan = [], workload, run, ...rest } = data;
  const faults = (plan as readonly DocumentData[]).map(toEntry);
  const { script: steps = [], ...clients } = (workload ?? {}) as DocumentData;
  const { until, ...limits } = run as DocumentData;
  const drawn = (plan as readonly DocumentData[]).filter((_, index) => faults[index] === undefined);
  return {
    rest: {
      ...rest,
      ...(workload === undefined ? {} : { workload: clients }),
      ...(drawn.length === 0 ? {} : { faults: drawn }),
      run: limits,
    },
    faults: faults.filter((entry) => entry !== undefined),
    script: (steps as readonly DocumentData[]).map((step) => toEntry(step)!),
    untilUs: toUs(until)!,
  };
}

/** Converts a fault or operation. Returns undefined if its time is random or repeats. */
function toEntry({ at, for: span, ...what }: DocumentData): Entry | undefined {
  const [atUs, forUs] = [toUs(at), toUs(span)];
  if (atUs === undefined || (span !== undefined && forUs === undefined) || "every" in what) return undefined;
  return { what, atUs, ...(forUs === undefined ? {} : { forUs }) };
}

function toUs(text: unknown): number | undefined {
  const read = typeof text === "string" || typeof text === "number" ? parseDuration(text) : undefined;
  return read?.ok === true ? read.value : undefined;
}

export function fromSketch({ rest, faults, script, untilUs }: Sketch): DocumentData {
  const { workload, faults: drawn = [], run, ...others } = rest;
  const plan = [...(drawn as readonly DocumentData[]), ...faults.map(fromEntry)];
  return {
    ...others,
    ...(workload === undefined
      ? {}
      : {
          workload: {
            ...(workload as DocumentData),
            ...(script.length === 0 ? {} : { script: script.map(fromEntry) }),
          },
        }),
    ...(plan.length === 0 ? {} : { faults: plan }),
    run: { until: toText(untilUs), ...(run as DocumentData) },
  };
}

/** Formats a time. Zero becomes `0s`, because a bare `0` would need quotes. */
function toText(us: number): string {
  return us === 0 ? "0s" : formatDuration(us);
}

function fromEntry({ what, atUs, forUs }: Entry): DocumentData {
  return {
    at: toText(atUs),
    ...what,
    ...(forUs === undefined ? {} : { for: toText(forUs) }),
  };
}
