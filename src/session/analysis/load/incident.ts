import type { FaultSpan } from "../../api.ts";
import type { RunData } from "../run-data.ts";
import type { RunLoad } from "./run-load.ts";

/** Faults separated by less than this are treated as one incident. */
const INCIDENT_GAP_US = 5_000_000;

/**
 * A symptom of overload, such as saturation or retries, is treated as noise if it lasts for fewer samples than this.
 */
const MIN_SUSTAINED_SAMPLES = 5;

/** Retries are reported as a symptom of overload only if they exceed this fraction of a service's incoming requests. */
const MIN_RETRY_FRACTION = 0.05;

/**
 * Returns the faults of the latest incident, which is the last group of consecutive faults. Two consecutive faults
 * belong to the same incident if either of these holds:
 *
 * - `service` had queued requests when the second fault began.
 * - The second fault began less than `INCIDENT_GAP_US` after the first ended.
 */
export function latestIncidentFaults(
  load: RunLoad,
  data: RunData,
  service: string,
  untilUs: number,
  skippedIds: readonly number[] | undefined,
): readonly FaultSpan[] {
  const skipped = new Set(skippedIds);
  const started = data.faults.spans.filter(({ id, startUs }) => startUs <= untilUs && !skipped.has(id));
  let first = started.length - 1;
  const continuesIncident = (): boolean => {
    const { startUs } = started[first]!;
    const isBusy = (load.series(service).at("queued", load.rowAt(startUs)) ?? 0) > 0;
    return isBusy || startUs - (started[first - 1]!.endUs ?? Infinity) < INCIDENT_GAP_US;
  };
  while (first > 0 && continuesIncident()) first--;
  return started.slice(Math.max(0, first));
}

/**
 * For each symptom of overload, the index of the metrics sample at which it began, or undefined if it did not begin.
 */
export interface OverloadOnset {
  /**
   * The index of the first sample in a sustained period during which all of the service's concurrency slots were busy.
   */
  readonly saturation: number | undefined;
  readonly retries: number | undefined;
  /** The index of the sample at which the service began to reject requests because its queue was full. */
  readonly rejections: number | undefined;
}

/**
 * Finds when each symptom of overload began, as the index of a metrics sample in (from, to]. A symptom counts only if
 * it lasts for `MIN_SUSTAINED_SAMPLES` consecutive samples. Symptoms that are already present at `from` are ignored.
 */
export function findOverloadOnset(load: RunLoad, service: string, from: number, to: number): OverloadOnset {
  const series = load.series(service);
  const hasSlots = load.groups.some(({ name, kind }) => name === service && kind === "service");
  const level = (name: string, at: number): number => series.at(name, at) ?? 0;
  const growth = (name: string, at: number): number => series.between(name, at - MIN_SUSTAINED_SAMPLES, at);
  const since = (holds: (at: number) => boolean): number | undefined => {
    if (holds(from)) return undefined;
    for (let at = from + 1, lasts = 0; at <= to; at++) {
      lasts = holds(at) ? lasts + 1 : 0;
      if (lasts === MIN_SUSTAINED_SAMPLES) return at - MIN_SUSTAINED_SAMPLES + 1;
    }
    return undefined;
  };
  return {
    saturation: since(
      (at) => hasSlots && level("concurrency", at) > 0 && level("active", at) >= level("concurrency", at),
    ),
    retries: since((at) => growth("offered-retries", at) > MIN_RETRY_FRACTION * growth("offered", at)),
    rejections: since((at) => growth("rejected", at) > 0),
  };
}
