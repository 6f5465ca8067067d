import type { RunResult } from "../../src/scenario/index.ts";

/**
 * The results that must be identical wherever a scenario runs. Numbers are encoded as text so that no transport can
 * round them.
 */
export interface RunSummary {
  readonly fingerprint: string;
  readonly events: number;
  readonly metrics: Readonly<Record<string, string>>;
  /** Verdicts, keyed by check name or claim description. */
  readonly verdicts: Readonly<Record<string, string>>;
}

/** The fields common to a run's result and a session's report. */
interface Report extends Pick<RunResult, "checks" | "claims"> {
  readonly metrics: Iterable<readonly [name: string, value: number | null, unit?: string]>;
}

export function toSummary(fingerprint: string, events: number, report: Report): RunSummary {
  const { metrics, checks, claims } = report;
  const verdicts = [
    ...checks.map(({ name, verdict }) => [name, verdict] as const),
    ...claims.map(({ description, verdict }) => [description, verdict] as const),
  ];
  return {
    fingerprint,
    events,
    metrics: Object.fromEntries(Array.from(metrics, ([name, value]) => [name, exactText(value)])),
    verdicts: Object.fromEntries(verdicts),
  };
}

/** Formats a number losslessly. Every engine prints the shortest text that round-trips, except for −0. */
function exactText(value: number | null): string {
  return Object.is(value, -0) ? "-0" : String(value);
}

/** Describes every difference between two summaries. Returns an empty list if they are equal. */
export function differences(here: RunSummary, there: RunSummary): string[] {
  const pairs = [
    ["fingerprint", here.fingerprint, there.fingerprint],
    ["events", here.events, there.events],
    ...keysOf(here.metrics, there.metrics).map((name) => [
      `metric ${name}`,
      here.metrics[name],
      there.metrics[name],
    ]),
    ...keysOf(here.verdicts, there.verdicts).map((name) => [name, here.verdicts[name], there.verdicts[name]]),
  ];
  return pairs
    .filter(([, a, b]) => a !== b)
    .map(([name, a, b]) => `${name}: ${a ?? "nothing"} in Node, ${b ?? "nothing"} in the browser`);
}

function keysOf(...records: readonly object[]): string[] {
  return Array.from(new Set(records.flatMap(Object.keys)));
}
