import { formatDuration, parseDuration } from "../../base/index.ts";
import type { RawScenario } from "../fuzz/fuzz-target.ts";

/**
 * A scenario in a form that is convenient to shrink, with numeric times. Faults with random or repeating times stay in
 * `rest` as written.
 */
export interface Sketch {
  readonly rest: RawScenario;
  readonly faults: readonly Entry[];
  readonly script: readonly Entry[];
  readonly untilUs: number;
}

/** A timed fault or operation. */
export interface Entry {
  readonly action: RawScenario;
  readonly atUs: number;
  /** The duration of a fault that ends automatically. */
  readonly forUs?: number;
}

export function toSketch(data: RawScenario): Sketch {
  const { faults: plan = [], workload, run, ...rest } = data;
  const faults = (plan as readonly RawScenario[]).map(toEntry);
  const { script: steps = [], ...clients } = (workload ?? {}) as RawScenario;
  const { until, ...limits } = run as RawScenario;
  const unshrinkableFaults = (plan as readonly RawScenario[]).filter(
    (_, index) => faults[index] === undefined,
  );
  return {
    rest: {
      ...rest,
      ...(workload === undefined ? {} : { workload: clients }),
      ...(unshrinkableFaults.length === 0 ? {} : { faults: unshrinkableFaults }),
      run: limits,
    },
    faults: faults.filter((entry) => entry !== undefined),
    script: (steps as readonly RawScenario[]).map((step) => toEntry(step)!),
    untilUs: toUs(until)!,
  };
}

/** Converts a fault or operation. Returns undefined if its time is random or repeats. */
function toEntry({ at, for: span, ...action }: RawScenario): Entry | undefined {
  const [atUs, forUs] = [toUs(at), toUs(span)];
  if (atUs === undefined || (span !== undefined && forUs === undefined) || "every" in action)
    return undefined;
  return { action, atUs, ...(forUs === undefined ? {} : { forUs }) };
}

function toUs(text: unknown): number | undefined {
  const read = typeof text === "string" || typeof text === "number" ? parseDuration(text) : undefined;
  return read?.ok === true ? read.value : undefined;
}

export function fromSketch({ rest, faults, script, untilUs }: Sketch): RawScenario {
  const { workload, faults: unshrinkableFaults = [], run, ...others } = rest;
  const plan = [...(unshrinkableFaults as readonly RawScenario[]), ...faults.map(fromEntry)];
  return {
    ...others,
    ...(workload === undefined
      ? {}
      : {
          workload: {
            ...(workload as RawScenario),
            ...(script.length === 0 ? {} : { script: script.map(fromEntry) }),
          },
        }),
    ...(plan.length === 0 ? {} : { faults: plan }),
    run: { until: formatTime(untilUs), ...(run as RawScenario) },
  };
}

/** Formats a time. Zero becomes `0s`, because a bare `0` would need quotes. */
function formatTime(us: number): string {
  return us === 0 ? "0s" : formatDuration(us);
}

function fromEntry({ action, atUs, forUs }: Entry): RawScenario {
  return {
    at: formatTime(atUs),
    ...action,
    ...(forUs === undefined ? {} : { for: formatTime(forUs) }),
  };
}
