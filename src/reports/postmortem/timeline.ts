/** The timeline of a postmortem: the events of the run, and the times and notes that were recorded for the incident. */
import { formatInstant, formatTime, pluralize } from "../../base/index.ts";
import { recordedTimeAt } from "../../importers/index.ts";
import { BAD_REQUESTS, DELAYED_REQUESTS } from "../../scenario/index.ts";
import { BIN_US } from "../../session/index.ts";
import { blank, escape, table } from "../document.ts";
import { MAX_EVENTS_PER_KIND, type RunEvent } from "../observe-run.ts";
import { factorsOf, roleOf } from "./causes.ts";
import { badPeriodsOf, isOngoing } from "./impact.ts";
import { speedupOf, type Incident } from "./incident.ts";

const MAX_NOTES = 100;
/** A longer gap after the last bad request makes the recovery time a range. */
const MAX_UNTESTED_US = 2_000_000;
const MAX_SETTLING_US = 5_000_000;

export function timelineSection(incident: Incident): string[] {
  const { doc, analysis, observed, harms, run } = incident;
  const { records } = analysis;
  const allNotes = (records.notes ?? []).map(([timeUs, text]) => ({ timeUs, text }));
  const notes = allNotes.slice(0, MAX_NOTES);
  const faults = listedFaults(incident, notes);
  const scriptedUs = new Set([...timesOf(analysis.removals), ...notes.map(({ timeUs }) => timeUs)]);
  // An entry that ends several faults has an event for each. The sort is stable, so a fault stays before its effects.
  const all = [
    ...faults,
    ...notes,
    ...observed.events,
    ...trafficTriggers(incident),
    ...effectsOf(incident, faults),
  ];
  const events = Array.from(new Map(all.map((one) => [`${one.timeUs} ${one.text}`, one])).values()).sort(
    (a, b) => a.timeUs - b.timeUs,
  );
  const hasClock = recordedTimeAt(records, 0) !== undefined;
  const isCompressed = speedupOf(incident) !== undefined;
  const rows = events.map((event) => {
    const { timeUs, text } = event;
    const at = { ...run, atUs: timeUs };
    const isNote = notes.includes(event);
    const isAligned = !isCompressed || isNote || (faults.includes(event) && scriptedUs.has(timeUs));
    const outside = timeUs < 0 ? "Before the run" : isNote && timeUs > observed.endUs && "After the run";
    return [
      outside || doc.link(formatInstant(timeUs), at),
      ...(hasClock ? [isAligned ? (recordedTimeAt(records, timeUs) ?? "") : ""] : []),
      isNote ? `Recorded: ${escape(text)}` : doc.cite(text, at),
    ];
  });
  const omitted = [
    [observed.faults.length - faults.length, "other fault event"],
    [allNotes.length - notes.length, "later note"],
  ] as const;
  return [
    "## Timeline",
    `Times are virtual, and count from the start of the run.${hasClock && isCompressed ? " Only recorded events have a clock time, because the system's reactions are not compressed." : ""}`,
    ...table(["Time", ...(hasClock ? ["Clock time"] : []), "Event"], rows),
    ...omitted.flatMap(([count, noun]) =>
      count === 0 ? [] : doc.cite(`The table omits ${pluralize(count, noun)}.`, run),
    ),
    ...(harms.length === 0
      ? []
      : [blank("When did people notice, who responded, and what did they decide?")]),
  ];
}

function timesOf(removals: Incident["analysis"]["removals"]): number[] {
  return removals.flatMap(({ candidates }) => candidates.flatMap(({ timesUs = [] }) => timesUs));
}

/** Shortens a long list of fault events by omitting harmless ones. Those with a note and those of the trigger always stay. */
function listedFaults(incident: Incident, notes: readonly RunEvent[]): readonly RunEvent[] {
  const { faults } = incident.observed;
  if (faults.length <= MAX_EVENTS_PER_KIND) return faults;
  const notedUs = new Set(notes.map(({ timeUs }) => timeUs));
  const triggerUs = new Set(timesOf(factorsOf(incident).triggers));
  const { removals } = incident.analysis;
  const isHarmless = (one: (typeof removals)[number]): boolean =>
    roleOf(one) === "neutral" && !one.candidates.some(({ isAction }) => isAction);
  const harmlessUs = new Set(timesOf(removals.filter(isHarmless)));
  for (const us of timesOf(removals.filter((one) => !isHarmless(one)))) harmlessUs.delete(us);
  const listed = new Set(
    [
      faults.filter(({ timeUs }) => triggerUs.has(timeUs)),
      faults.filter(({ timeUs }) => !triggerUs.has(timeUs) && !harmlessUs.has(timeUs)),
    ].flatMap((some) => [...some.slice(0, MAX_EVENTS_PER_KIND), ...some.slice(-1)]),
  );
  return faults.filter((one) => listed.has(one) || notedUs.has(one.timeUs));
}

/** Returns the triggers that are changes in traffic, which have no fault event. */
function trafficTriggers(incident: Incident): RunEvent[] {
  return factorsOf(incident)
    .triggers.flatMap(({ candidates }) => candidates)
    .flatMap(({ name, atUs, entries }) =>
      atUs === undefined || entries !== undefined ? [] : { timeUs: atUs, text: `Trigger: ${name}` },
    );
}

function effectsOf(incident: Incident, faults: readonly RunEvent[]): RunEvent[] {
  const { analysis, observed, harms } = incident;
  const { impact, budget } = analysis;
  const periods = badPeriodsOf(impact);
  const { recovery } = observed.report;
  const peaks = harms.flatMap((harm) => {
    // A backlog that still grows when its phase ends has not peaked.
    const others = impact.parts.filter(
      ({ partOf, atUs = 0, span }) =>
        partOf === harm.id && span !== undefined && atUs !== harm.atUs && atUs < span.toUs - BIN_US,
    );
    return [harm, ...others];
  });
  const events: RunEvent[] = peaks.flatMap(({ text, atUs }) =>
    atUs === undefined ? [] : { timeUs: atUs, text: `Peak: ${text}` },
  );
  const add = (timeUs: number, text: string): void => void events.push({ timeUs, text });
  for (const period of [...periods.slice(0, MAX_EVENTS_PER_KIND), ...periods.slice(-1)]) {
    const owner = period.group === undefined ? "" : ` of "${period.group}"`;
    const subject = `${periods.length > 1 ? "A" : "The main"} period of failed or slow requests${owner}`;
    // A bin can begin before the fault that it contains.
    const fault = [...faults, ...observed.events].find(
      ({ timeUs }) => timeUs >= period.fromUs && timeUs < period.fromUs + BIN_US,
    );
    add(fault?.timeUs ?? period.fromUs, `${subject} begins`);
    if (!period.isOngoing)
      add(period.toUs, `${subject} ends${impact.requests.stuck > 0 ? "" : ", as the last one completes"}`);
  }
  const rises = harms.some(({ id }) => id === DELAYED_REQUESTS)
    ? impact.requests.rises.filter(({ isEdge }) => !isEdge)
    : [];
  // The operations and client groups of one rise have an entry each.
  const distinct = rises
    .slice(0, MAX_EVENTS_PER_KIND)
    .filter((one, index) =>
      rises.slice(0, index).every(({ fromUs, toUs }) => toUs <= one.fromUs || fromUs >= one.toUs),
    );
  for (const rise of distinct) {
    // The bin of the first delayed request can begin before its cause.
    add(
      Math.min(rise.fromUs + BIN_US, rise.toUs),
      `The latency is up, at ${formatTime(rise.meanUs)} on average`,
    );
    if (!rise.isOngoing) add(rise.toUs, "The period of delayed requests ends");
  }
  if (budget?.alertUs !== undefined && speedupOf(incident) === undefined)
    add(budget.alertUs, `The one-hour burn-rate alert fires${budget.hasSlo ? "" : ", with the assumed SLO"}`);
  if (harms.length > 0 && recovery?.kind === "recovered" && recovery.recoveryTimeUs > 0) {
    const { faultEndUs, recoveryTimeUs, maxRecoveryTimeUs = recoveryTimeUs, lastRecoveryUs } = recovery;
    const endsHarm = (us: number): boolean =>
      [...periods, ...rises].some(({ toUs }) => Math.abs(us - toUs) <= MAX_SETTLING_US);
    const longestUs = faultEndUs + recoveryTimeUs;
    // The longest recovery can be from a harmless fault, or lie within the failures that another fault causes.
    const isRelated =
      (harms.some(({ id }) => id !== BAD_REQUESTS) ||
        longestUs <= Math.max(...periods.map(({ toUs }) => toUs)) + MAX_SETTLING_US) &&
      periods.every(({ fromUs, toUs }) => fromUs > longestUs || toUs <= longestUs + MAX_SETTLING_US);
    // The last one is dated by the end of the last fault or load change, even if that did no harm.
    const timeUs =
      lastRecoveryUs !== undefined && endsHarm(lastRecoveryUs)
        ? lastRecoveryUs
        : isRelated
          ? faultEndUs + maxRecoveryTimeUs
          : Infinity;
    // The recovery is dated by the last bad request, which can precede its cause.
    const lastUs = [
      ...faults.filter((one) => one.timeUs < timeUs + BIN_US),
      ...observed.events.filter((one) => one.timeUs < timeUs + MAX_UNTESTED_US),
    ].reduce((us, event) => Math.max(us, event.timeUs), timeUs);
    if (timeUs <= observed.endUs) add(lastUs, "The system is back to normal for new requests");
  }
  const state = isOngoing(incident) ? " before the system recovers" : "";
  add(
    observed.endUs,
    impact.exceededLimit === undefined ? `The run ends${state}` : "The run stops at a limit",
  );
  return events;
}
