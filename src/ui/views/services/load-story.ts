import { faultWords, formatTime } from "../../../base/index.ts";
import type { Judgement } from "../../../session/index.ts";
import { countText, secondsText } from "../../shared/format/time.ts";
import { isInstant, type FaultSpan } from "../../run/data/fault-spans.ts";
import type { RunData } from "../../run/data/run-data.ts";
import { alertText } from "./data/alerts.ts";
import { formatCovered } from "./data/latencies.ts";
import { MEAN_US, type RunLoad } from "./data/run-load.ts";
import { servicePoint } from "./data/service-point.ts";

/** A notable change in a service's health. */
export interface Turn {
  readonly kind: "fault" | "leader" | "load" | "alert";
  readonly timeUs: number;
  readonly text: string;
}

/** Faults separated by less than this are treated as one incident. */
const TOGETHER_US = 5_000_000;
/** Conditions that last fewer samples than this are treated as noise. */
const LASTING = 5;
/** Minimum fraction of retries worth reporting. */
const REPEATED = 0.05;

/**
 * Returns the chronology of a service's latest incident up to a time: faults, leader changes, alerts, and the onset of
 * saturation, retries, and rejections. Before the first fault, it contains only alerts.
 *
 * @param missedIds - Faults that had no effect, which are omitted.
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

/** Returns the faults of the latest incident, back to one that began while the service was healthy. */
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
  /** Returns the first row from which a condition holds persistently, unless it already held before the faults. */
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

/**
 * Formats the median latency of a service's clients, with its time span and coverage, both at a row and before the
 * first fault. Returns undefined if no request succeeded.
 */
export function answerTimes(
  load: RunLoad,
  data: RunData,
  service: string,
  row: number,
  { missedFaultIds, baselineEndUs }: Pick<Judgement, "missedFaultIds" | "baselineEndUs"> = {},
): { readonly now: string; readonly before: string | undefined } | undefined {
  // Use the first fault, because the time before a later one may fall within an earlier outage.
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
