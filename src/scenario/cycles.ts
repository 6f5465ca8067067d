import { formatDuration } from "../base/index.ts";
import type { Distribution } from "../cluster/index.ts";
import { meanUs } from "../kernel/index.ts";
import type { Path } from "./place-of-path.ts";
import type { Scenario } from "./scenario.ts";
import { systemsOf } from "./systems.ts";

/** A behavior of a component that recurs with its own period. */
interface Cycle {
  /** The setting that declares it. */
  readonly path: Path;
  readonly description: string;
  /** The mean period. */
  readonly periodUs: number;
  /** It may take effect before one period has passed, as with random intervals or an early refresh. */
  readonly mayActEarly: boolean;
}

/** The component options that describe a cycle. */
export interface CycleOptions {
  readonly pauses?: { readonly every: Distribution };
  readonly ttl?: number;
}

/** Number of periods of a cycle that an observation must span to average over it. */
const MIN_CYCLES = 10;

/** Returns the cycles of a scenario, the slowest first. */
export function cyclesOf({ document }: Scenario): Cycle[] {
  const cycles: Cycle[] = [];
  for (const { name = "cluster", settings, optionsAt } of systemsOf(document)) {
    const { pauses, ttl = Infinity } = settings.options as CycleOptions;
    if (pauses !== undefined) {
      const periodUs = Math.round(meanUs(pauses.every));
      const description = `"${name}" pauses about every ${formatDuration(periodUs)}`;
      const mayActEarly = pauses.every.kind !== "constant";
      cycles.push({ path: [...optionsAt, "pauses"], description, periodUs, mayActEarly });
    }
    if (ttl < Infinity) {
      const description = `entries of "${name}" expire after ${formatDuration(ttl)}`;
      cycles.push({ path: [...optionsAt, "ttl"], description, periodUs: ttl, mayActEarly: true });
    }
  }
  return cycles.sort((a, b) => b.periodUs - a.periodUs);
}

/** Returns the slowest cycle if it does not average out within `windowUs`. */
export function findSlowCycle(scenario: Scenario, windowUs: number): Cycle | undefined {
  return cyclesOf(scenario).find(({ periodUs }) => periodUs * MIN_CYCLES > windowUs);
}

/** Explains why a run of `untilUs` is too short for the cycles of a scenario, and how long it must be; undefined if it is long enough. */
export function describeShortRun(scenario: Scenario, untilUs: number): string | undefined {
  const cycle = findSlowCycle(scenario, untilUs);
  return (
    cycle &&
    `the run is too short to average over a cycle: ${cycle.description}, so run.until must be at least ${formatDuration(MIN_CYCLES * cycle.periodUs)}`
  );
}
