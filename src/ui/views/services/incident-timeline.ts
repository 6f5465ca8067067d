import { formatFaultLabel, formatTime } from "../../../base/index.ts";
import type { RunReport } from "../../../session/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { isInstant, type FaultSpan } from "../../run/data/fault-spans.ts";
import type { RunData } from "../../run/data/run-data.ts";
import { formatAlertLabel } from "./data/alerts.ts";
import { formatCovered } from "./data/latencies.ts";
import { RATE_WINDOW_US, type RunLoad } from "./data/run-load.ts";
import { servicePoint } from "./data/service-point.ts";

/** A notable change in a service's health. */
export interface IncidentEvent {
  readonly kind: "fault" | "leader" | "load" | "alert";
  readonly timeUs: number;
  readonly text: string;
}

/** Faults separated by less than this are treated as one incident. */
const INCIDENT_GAP_US = 5_000_000;
/** Conditions that last fewer samples than this are treated as noise. */
const MIN_SUSTAINED_SAMPLES = 5;
/** Minimum fraction of retries worth reporting. */
const MIN_RETRY_FRACTION = 0.05;

/**
 * Returns the chronology of a service's latest incident up to a time: faults, leader changes, alerts, and the onset of
 * saturation, retries, and rejections. Before the first fault, it contains only alerts.
 *
 * @param missedIds - Faults that had no effect, which are omitted.
 */
export function incidentTimeline(
  load: RunLoad,
  data: RunData,
  service: string,
  untilUs: number,
  missedIds?: readonly number[],
): readonly IncidentEvent[] {
  const row = load.rowAt(untilUs);
  const faults = lastFaults(load, data, service, untilUs, missedIds);
  const [first] = faults;
  if (first === undefined) return alertEvents(load, 0, untilUs);
  const from = load.rowAt(first.startUs);
  const events = [
    ...faults.flatMap((fault) => faultEvents(fault, untilUs)),
    ...leaderEvents(data, first.startUs, untilUs),
    ...overloadEvents(load, service, from, row),
    ...alertEvents(load, first.startUs, untilUs),
  ];
  return events.sort((a, b) => a.timeUs - b.timeUs);
}

/**
 * Returns the faults of the latest incident. Starts at the latest fault and includes the preceding fault as long as
 * either of these holds:
 *
 * - The service still had a queue when the later fault began.
 * - The gap between the two faults is less than `INCIDENT_GAP_US`.
 */
function lastFaults(
  load: RunLoad,
  data: RunData,
  service: string,
  untilUs: number,
  missedIds: readonly number[] | undefined,
): readonly FaultSpan[] {
  const missed = new Set(missedIds);
  const begun = data.faults.spans.filter(({ id, startUs }) => startUs <= untilUs && !missed.has(id));
  let first = begun.length - 1;
  const continuesIncident = (): boolean => {
    const { startUs } = begun[first]!;
    const isBusy = (load.series(service).at("queued", load.rowAt(startUs)) ?? 0) > 0;
    return isBusy || startUs - (begun[first - 1]!.endUs ?? Infinity) < INCIDENT_GAP_US;
  };
  while (first > 0 && continuesIncident()) first--;
  return begun.slice(Math.max(0, first));
}

function faultEvents(fault: FaultSpan, untilUs: number): readonly IncidentEvent[] {
  const { startUs, endUs = Infinity, text } = fault;
  const words = formatFaultLabel(text).replace(/ \[.*\]$/, "");
  const begins: IncidentEvent = { kind: "fault", timeUs: startUs, text: words };
  const isOver = !isInstant(fault) && endUs <= untilUs;
  return isOver ? [begins, { kind: "fault", timeUs: endUs, text: `${words}: ended` }] : [begins];
}

function leaderEvents({ moments }: RunData, fromUs: number, untilUs: number): readonly IncidentEvent[] {
  const events: IncidentEvent[] = [];
  const end = moments.rankAfter("leader", untilUs);
  for (let rank = moments.rankAfter("leader", fromUs); rank < end; rank++) {
    const { timeUs, text } = moments.at("leader", rank)!;
    events.push({ kind: "leader", timeUs, text });
  }
  return events;
}

function alertEvents(load: RunLoad, fromUs: number, untilUs: number): readonly IncidentEvent[] {
  return load.alerts.firings
    .flatMap((firing): readonly IncidentEvent[] => [
      { kind: "alert", timeUs: firing.fromUs, text: formatAlertLabel(firing) },
      { kind: "alert", timeUs: firing.toUs, text: `${formatAlertLabel(firing)}: ended` },
    ])
    .filter(({ timeUs }) => timeUs >= fromUs && timeUs <= untilUs);
}

function overloadEvents(load: RunLoad, service: string, from: number, to: number): readonly IncidentEvent[] {
  const series = load.series(service);
  const hasSlots = load.groups.some(({ name, kind }) => name === service && kind === "service");
  const level = (name: string, at: number): number => series.at(name, at) ?? 0;
  const growth = (name: string, at: number): number => series.between(name, at - MIN_SUSTAINED_SAMPLES, at);
  /**
   * Returns the first sample from which a condition holds for `MIN_SUSTAINED_SAMPLES` in a row. Returns undefined if it
   * never does, or if it already held before the faults.
   */
  const since = (holds: (at: number) => boolean): number | undefined => {
    if (holds(from)) return undefined;
    for (let at = from + 1, lasts = 0; at <= to; at++) {
      lasts = holds(at) ? lasts + 1 : 0;
      if (lasts === MIN_SUSTAINED_SAMPLES) return at - MIN_SUSTAINED_SAMPLES + 1;
    }
    return undefined;
  };
  const eventAt = (at: number | undefined, text: (row: number) => string): readonly IncidentEvent[] =>
    at === undefined ? [] : [{ kind: "load", timeUs: load.timeAt(at), text: text(at) }];
  return [
    ...eventAt(
      since((at) => hasSlots && level("slots", at) > 0 && level("active", at) >= level("slots", at)),
      (at) => {
        const slots = level("slots", at);
        return slots === 1 ? "the only slot is busy" : `all ${formatInteger(slots)} slots are busy`;
      },
    ),
    ...eventAt(
      since((at) => growth("offered retries", at) > MIN_RETRY_FRACTION * growth("offered", at)),
      () => "callers retry",
    ),
    ...eventAt(
      since((at) => growth("refused", at) > 0),
      (at) => `${formatInteger(level("queue-length", at))} queued: a full queue rejects requests`,
    ),
  ];
}

/**
 * Formats the median latency of a service's clients at sample `row` and before the first fault. Each text includes the
 * time span and the fraction of requests covered. Returns undefined if no request succeeded.
 */
export function formatMedianLatencies(
  load: RunLoad,
  data: RunData,
  service: string,
  row: number,
  { missedFaultIds, baselineEndUs }: Pick<RunReport, "missedFaultIds" | "baselineEndUs"> = {},
): { readonly now: string; readonly before: string | undefined } | undefined {
  // Use the first fault, because the time before a later one may fall within an earlier outage.
  const firstUs =
    baselineEndUs ?? data.faults.spans.find(({ id }) => !missedFaultIds?.includes(id))?.startUs ?? Infinity;
  const medianAt = (at: number): string | undefined => {
    const { p50, coverage } = servicePoint(load, service, at, RATE_WINDOW_US);
    const endUs = load.timeAt(at);
    const span = `from ${formatSeconds(load.timeAt(load.rowAt(endUs - RATE_WINDOW_US)), 1)} s to ${formatSeconds(endUs, 1)} s`;
    return p50 === undefined || coverage === undefined
      ? undefined
      : `${formatTime(p50)} ${span} (covers ${formatCovered(coverage)} requests)`;
  };
  const now = medianAt(row);
  const before = firstUs <= load.timeAt(row) ? medianAt(load.rowAt(firstUs)) : undefined;
  return now === undefined ? undefined : { now, before };
}
