import { formatFaultLabel, formatTime, toPercent } from "../../../base/index.ts";
import {
  isInstant,
  RATE_WINDOW_US,
  medianLatency,
  latestIncidentFaults,
  findOverloadOnset,
  type RunReport,
  type FaultSpan,
  type RunData,
  type RunLoad,
} from "../../../session/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { formatAlertLabel } from "./data/load-labels.ts";

/** A notable change in a service's health. */
export interface IncidentEvent {
  readonly kind: "fault" | "leader" | "load" | "alert";
  readonly timeUs: number;
  readonly text: string;
}

/**
 * Returns the events of a service's latest incident up to `untilUs`, in time order: faults, leader changes, alerts, a
 * deadlock, and the onset of saturation, retries, and rejections. Before the first fault, only alerts and a deadlock are
 * returned. Faults that had no effect are omitted.
 */
export function incidentTimeline(
  load: RunLoad,
  data: RunData,
  service: string,
  untilUs: number,
  report?: Pick<RunReport, "skippedFaultIds" | "checks">,
): readonly IncidentEvent[] {
  const row = load.rowAt(untilUs);
  const faults = latestIncidentFaults(load, data, service, untilUs, report?.skippedFaultIds);
  const deadlocks = deadlockEvents(data, report?.checks ?? [], untilUs);
  const [first] = faults;
  if (first === undefined)
    return [...deadlocks, ...alertEvents(load, 0, untilUs)].sort((a, b) => a.timeUs - b.timeUs);
  const from = load.rowAt(first.startUs);
  const events = [
    // A symptom began before the sample that shows it, so it precedes other events with the same time.
    ...overloadEvents(load, service, from, row),
    ...faults.flatMap((fault) => faultEvents(fault, untilUs)),
    ...deadlocks,
    ...leaderEvents(data, first.startUs, untilUs),
    ...alertEvents(load, first.startUs, untilUs),
  ];
  return events.sort((a, b) => a.timeUs - b.timeUs);
}

function faultEvents(fault: FaultSpan, untilUs: number): readonly IncidentEvent[] {
  const { startUs, endUs = Infinity, text } = fault;
  const label = formatFaultLabel(text).replace(/ \[.*\]$/, "");
  const start: IncidentEvent = { kind: "fault", timeUs: startUs, text: label };
  const isOver = !isInstant(fault) && endUs <= untilUs;
  return isOver ? [start, { kind: "fault", timeUs: endUs, text: `${label}: ended` }] : [start];
}

function deadlockEvents(
  { columns }: RunData,
  checks: RunReport["checks"],
  untilUs: number,
): readonly IncidentEvent[] {
  const { verdict, event, why = "" } = checks.find(({ name }) => name === "no-deadlock") ?? {};
  if (verdict !== "invalid" || event === undefined || event >= columns.length) return [];
  const timeUs = columns.timeUs[event]!;
  return timeUs <= untilUs ? [{ kind: "load", timeUs, text: why }] : [];
}

function leaderEvents({ keyEvents }: RunData, fromUs: number, untilUs: number): readonly IncidentEvent[] {
  const events: IncidentEvent[] = [];
  const end = keyEvents.rankAfter("leader", untilUs);
  for (let rank = keyEvents.rankAfter("leader", fromUs); rank < end; rank++) {
    const { timeUs, text } = keyEvents.at("leader", rank)!;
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
  const { saturation, retries, rejections } = findOverloadOnset(load, service, from, to);
  const gauge = (name: string, at: number): number => load.series(service).at(name, at) ?? 0;
  const eventAt = (at: number | undefined, text: (row: number) => string): readonly IncidentEvent[] =>
    at === undefined ? [] : [{ kind: "load", timeUs: load.timeAt(at), text: text(at) }];
  return [
    ...eventAt(saturation, (at) => `concurrency limit of ${formatInteger(gauge("concurrency", at))} reached`),
    ...eventAt(retries, () => `${load.repeatsOf(service)} begin`),
    ...eventAt(
      rejections,
      (at) => `${formatInteger(gauge("queue-length", at))} queued: queue full, rejecting requests`,
    ),
  ];
}

/**
 * Formats the median latency of a service's clients, both at the metrics sample with index `row` (`now`) and just
 * before the first fault (`before`). Returns undefined if no request succeeded.
 *
 * Example: `12 ms from 4.0 s to 5.0 s (covers 80% of completed requests)`. The percentage is shown because the median
 * includes only successful requests.
 */
export function formatMedianLatencies(
  load: RunLoad,
  data: RunData,
  service: string,
  row: number,
  { skippedFaultIds, baselineEndUs }: Pick<RunReport, "skippedFaultIds" | "baselineEndUs"> = {},
): { readonly now: string; readonly before: string | undefined } | undefined {
  // The healthy baseline latency is measured just before this time, the start of the run's first fault. Before any
  // later fault, the system may still be degraded by an earlier one.
  const firstUs =
    baselineEndUs ?? data.faults.spans.find(({ id }) => !skippedFaultIds?.includes(id))?.startUs ?? Infinity;
  const medianAt = (at: number): string | undefined => {
    const { p50, coverage } = medianLatency(load, service, at, RATE_WINDOW_US);
    const endUs = load.timeAt(at);
    const span = `from ${formatSeconds(load.timeAt(load.rowAt(endUs - RATE_WINDOW_US)), 1)} s to ${formatSeconds(endUs, 1)} s`;
    // The coverage is rounded down, so 100% means all completed requests.
    return p50 === undefined || coverage === undefined
      ? undefined
      : `${formatTime(p50)} ${span} (covers ${toPercent(coverage, 0, Math.floor)}% of completed requests)`;
  };
  const now = medianAt(row);
  const before = firstUs <= load.timeAt(row) ? medianAt(load.rowAt(firstUs)) : undefined;
  return now === undefined ? undefined : { now, before };
}
