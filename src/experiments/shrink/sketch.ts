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

/** A fault or client operation in the scenario that is being shrunk, with the fixed time at which it starts. */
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

/**
 * Converts a fault or operation from scenario syntax to an `Entry` with numeric times. Returns undefined if its start
 * or duration is random, or if it recurs (has `every`).
 */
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

/**
 * Returns the gaps between the scenario's consecutive scheduled times, in microseconds, from the start to the end of
 * the run.
 */
function gapsOf(sketch: Sketch): readonly number[] {
  const instants = instantsOf(sketch);
  return instants.slice(1).map((atUs, index) => atUs - instants[index]!);
}

/** Returns the distinct times at which the run, a fault or a scripted operation starts or ends, sorted. */
function instantsOf({ faults, script, untilUs }: Sketch): readonly number[] {
  const planned = [...faults, ...script].flatMap(({ atUs, forUs = 0 }) => [atUs, atUs + forUs]);
  return Array.from(new Set([0, ...planned, untilUs])).sort((a, b) => a - b);
}

/**
 * Yields variants in which one gap between scheduled times is rounder or shorter. Everything after that gap shifts
 * accordingly.
 */
export function* withRounderGaps(sketch: Sketch): Iterable<Sketch> {
  const instants = instantsOf(sketch);
  for (const [index, fromUs] of instants.slice(0, -1).entries()) {
    const gapUs = instants[index + 1]! - fromUs;
    for (const us of rounderThan(gapUs)) {
      const rounder = shiftTimes(sketch, fromUs, us - gapUs);
      if (rounder.faults.every(({ forUs }) => forUs !== 0)) yield rounder;
    }
  }
}

/** Shifts all times after `fromUs` by `byUs`. */
function shiftTimes({ rest, faults, script, untilUs }: Sketch, fromUs: number, byUs: number): Sketch {
  const move = (atUs: number): number => (atUs > fromUs ? atUs + byUs : atUs);
  const moveEntry = ({ action, atUs, forUs }: Entry): Entry => ({
    action,
    atUs: move(atUs),
    ...(forUs === undefined ? {} : { forUs: move(atUs + forUs) - move(atUs) }),
  });
  return { rest, faults: faults.map(moveEntry), script: script.map(moveEntry), untilUs: move(untilUs) };
}

/**
 * Yields variants in which the run ends earlier, one for each time at which a fault or operation starts or ends. Faults
 * and operations that start at or after the new end are removed.
 */
export function* withEarlierEnd(sketch: Sketch): Iterable<Sketch> {
  const { rest, faults, script } = sketch;
  for (const untilUs of instantsOf(sketch).slice(1, -1)) {
    const isBefore = ({ atUs }: Entry): boolean => atUs < untilUs;
    yield { rest, faults: faults.filter(isBefore), script: script.filter(isBefore), untilUs };
  }
}

export function complexityOfTimes(sketch: Sketch): number {
  return gapsOf(sketch).reduce((sum, gapUs) => sum + complexityOf(gapUs), 0);
}

/** Round times in milliseconds, simplest first: the 1-2-5 series. */
const ROUND_MS = [0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000];

/**
 * Returns simpler replacements for the duration `us`, simplest first. A round duration (see `ROUND_MS`) is simpler than
 * any longer round duration, and simpler than any duration that is not round.
 *
 * For example, 5 ms gives 0, 1 and 2 ms, while 7 ms gives 0, 1, 2, 5 and 10 ms. The list goes no higher than `us`
 * rounded up.
 */
function rounderThan(us: number): readonly number[] {
  const ceilingIndex = ROUND_MS.findIndex((ms) => ms * 1_000 >= us);
  const isRound = ROUND_MS[ceilingIndex] === us / 1_000;
  return ROUND_MS.slice(0, ceilingIndex < 0 ? undefined : ceilingIndex + (isRound ? 0 : 1)).map(
    (ms) => ms * 1_000,
  );
}

/**
 * Returns a complexity score for a duration. Durations in `ROUND_MS` (1, 2, 5, 10 ms and so on) score lower than all
 * durations that are not in that list. Within each of the two groups, the score grows with the duration.
 */
function complexityOf(us: number): number {
  const at = ROUND_MS.findIndex((ms) => ms * 1_000 >= us);
  const rank = at < 0 ? ROUND_MS.length : at;
  return ROUND_MS[rank] === us / 1_000 ? rank : rank + ROUND_MS.length;
}
