import { faultWords, formatTime } from "../../../base/index.ts";
import type { Judgement } from "../../../session/index.ts";
import { countText, secondsText } from "../../shared/format/time.ts";
import { isInstant, type FaultSpan } from "../../run/data/fault-spans.ts";
import type { RunData } from "../../run/data/run-data.ts";
import { alertText } from "./data/alerts.ts";
import { formatCovered } from "./data/latencies.ts";
import { MEAN_US, type RunLoad } from "./data/run-load.ts";
import { servicePoint } from "./data/service-point.ts";

/** One turn for the worse or the better in the life of a service. */
export interface Turn {
  readonly kind: "fault" | "leader" | "load" | "alert";
  readonly timeUs: number;
  readonly text: string;
}

/** Faults that follow each other within this time have one story, µs. */
const TOGETHER_US = 5_000_000;
/** What lasts for fewer samples is chance. */
const LASTING = 5;
/** Of the requests, the share of repeated ones that is worth a word. */
const REPEATED = 0.05;

/**
 * What the last faults up to a time did to a service, in order of time: faults and leaders, and from the samples when slots, room and
 * patience ran out. Before the first fault there are alerts at most.
 *
 * @param missedIds - The faults that had no effect, which are left out.
 */
export function loadStory(
  load: RunLoad,
  data: RunData,
  service: string,
  untilUs: number,
  missedIds?: readonly number[],
): readonly Turn[] {
  const row = load.rowAt(untilUs);
  const faults = lastFaults(load, data, service, untilUs, missedIds);
  const [first] = faults;
  if (first === undefined) return alertTurns(load, 0, untilUs);
  const from = load.rowAt(first.startUs);
  const turns = [
    ...faults.flatMap((fault) => faultTurns(fault, untilUs)),
    ...leaderTurns(data, first.startUs, untilUs),
    ...loadTurns(load, service, from, row),
    ...alertTurns(load, first.startUs, untilUs),
  ];
  return turns.sort((a, b) => a.timeUs - b.timeUs);
}

/** The last fault and those before it, back to one that found the service well. */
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
  const isLater = (): boolean => {
    const { startUs } = begun[first]!;
    const isBusy = (load.series(service).at("queued", load.rowAt(startUs)) ?? 0) > 0;
    return isBusy || startUs - (begun[first - 1]!.endUs ?? Infinity) < TOGETHER_US;
  };
  while (first > 0 && isLater()) first--;
  return begun.slice(Math.max(0, first));
}

function faultTurns(fault: FaultSpan, untilUs: number): readonly Turn[] {
  const { startUs, endUs = Infinity, text } = fault;
  const words = faultWords(text).replace(/ \[.*\]$/, "");
  const begins: Turn = { kind: "fault", timeUs: startUs, text: words };
  const isOver = !isInstant(fault) && endUs <= untilUs;
  return isOver ? [begins, { kind: "fault", timeUs: endUs, text: `${words}: over` }] : [begins];
}

function leaderTurns({ moments }: RunData, fromUs: number, untilUs: number): readonly Turn[] {
  const turns: Turn[] = [];
  const end = moments.rankAfter("leader", untilUs);
  for (let rank = moments.rankAfter("leader", fromUs); rank < end; rank++) {
    const { timeUs, text } = moments.at("leader", rank)!;
    turns.push({ kind: "leader", timeUs, text });
  }
  return turns;
}

function alertTurns(load: RunLoad, fromUs: number, untilUs: number): readonly Turn[] {
  return load.alerts.firings
    .flatMap((firing): readonly Turn[] => [
      { kind: "alert", timeUs: firing.fromUs, text: alertText(firing) },
      { kind: "alert", timeUs: firing.toUs, text: `${alertText(firing)}: over` },
    ])
    .filter(({ timeUs }) => timeUs >= fromUs && timeUs <= untilUs);
}

function loadTurns(load: RunLoad, service: string, from: number, to: number): readonly Turn[] {
  const series = load.series(service);
  const hasSlots = load.groups.some(({ name, kind }) => name === service && kind === "service");
  const level = (name: string, at: number): number => series.at(name, at) ?? 0;
  const growth = (name: string, at: number): number => series.between(name, at - LASTING, at);
  /** The first row from which on something holds for a while, if it did not hold before the faults. */
  const since = (holds: (at: number) => boolean): number | undefined => {
    if (holds(from)) return undefined;
    for (let at = from + 1, lasts = 0; at <= to; at++) {
      lasts = holds(at) ? lasts + 1 : 0;
      if (lasts === LASTING) return at - LASTING + 1;
    }
    return undefined;
  };
  const turn = (at: number | undefined, text: (row: number) => string): readonly Turn[] =>
    at === undefined ? [] : [{ kind: "load", timeUs: load.timeAt(at), text: text(at) }];
  return [
    ...turn(
      since((at) => hasSlots && level("slots", at) > 0 && level("active", at) >= level("slots", at)),
      (at) => {
        const slots = level("slots", at);
        return slots === 1 ? "the only slot is taken" : `all ${countText(slots)} slots are taken`;
      },
    ),
    ...turn(
      since((at) => growth("offered retries", at) > REPEATED * growth("offered", at)),
      () => "callers ask again",
    ),
    ...turn(
      since((at) => growth("refused", at) > 0),
      (at) => `${countText(level("queue-length", at))} wait: a full queue rejects requests`,
    ),
  ];
}

/** Returns the median latency of all clients of a service, with its time span and coverage, at a row and before the first fault; undefined if no request succeeded. */
export function answerTimes(
  load: RunLoad,
  data: RunData,
  service: string,
  row: number,
  { missedFaultIds, baselineEndUs }: Pick<Judgement, "missedFaultIds" | "baselineEndUs"> = {},
): { readonly now: string; readonly before: string | undefined } | undefined {
  // The time before a later fault may lie in the outage that an earlier one caused.
  const firstUs =
    baselineEndUs ?? data.faults.spans.find(({ id }) => !missedFaultIds?.includes(id))?.startUs ?? Infinity;
  const medianAt = (at: number): string | undefined => {
    const { p50, coverage } = servicePoint(load, service, at, MEAN_US);
    const endUs = load.timeAt(at);
    const span = `from ${secondsText(load.timeAt(load.rowAt(endUs - MEAN_US)), 1)} s to ${secondsText(endUs, 1)} s`;
    return p50 === undefined || coverage === undefined
      ? undefined
      : `${formatTime(p50)} ${span} (covers ${formatCovered(coverage)} requests)`;
  };
  const now = medianAt(row);
  const before = firstUs <= load.timeAt(row) ? medianAt(load.rowAt(firstUs)) : undefined;
  return now === undefined ? undefined : { now, before };
}
