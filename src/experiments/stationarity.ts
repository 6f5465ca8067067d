import { formatDuration } from "../base/index.ts";
import { describeFault, type Distribution, type PlannedFault } from "../cluster/index.ts";
import { meanUs } from "../kernel/index.ts";
import { clientGroupsOf, compile, systemsOf, type Scenario } from "../scenario/index.ts";

/** The workload options that tie load to a point in time. */
interface LoadSchedule {
  readonly rate?: number | readonly (readonly [atUs: number, perUs: number])[];
  readonly from?: number;
  readonly until?: number;
  readonly operations?: number;
}

/** The component options that describe a cycle with its own period. */
interface Cycles {
  readonly pauses?: { readonly every: Distribution };
  readonly ttl?: number;
}

/** Number of periods of a cycle that an observation must span to average over it. */
const MIN_CYCLES = 10;

/**
 * Returns why a scenario is not stationary (a fault or a load curve), or undefined if it schedules no change.
 * A permanent fault at time 0 is part of the configuration, not a change.
 */
export function findScheduledChange(scenario: Scenario): string | undefined {
  const { faults, drawnFaults = [] } = compile(scenario);
  const change = [...faults, ...drawnFaults].find(isChange);
  if (change !== undefined)
    return `the fault "${describeFault(change.fault)}" at ${formatDuration(change.atUs)} changes the system during the run`;
  const curved = clientGroupsOf(scenario.document).find(({ workload }) => {
    const { rate } = workload as LoadSchedule;
    return typeof rate === "object" && rate.some(([, perUs]) => perUs !== rate[0]![1]);
  });
  return curved && `the request rate of "${curved.name ?? "workload"}" changes during the run`;
}

/** Returns a description of a client group that is active for only part of the run, if there is one. */
export function findTemporaryLoad({ document, untilUs }: Scenario): string | undefined {
  const temporary = clientGroupsOf(document).find(({ workload }) => {
    const { from = 0, until = Infinity, operations } = workload as LoadSchedule;
    return from > 0 || until < untilUs || operations !== undefined;
  });
  return temporary && `"${temporary.name ?? "workload"}" sends requests during only part of the run`;
}

/** Returns a description of a periodic behavior that is too slow to average out within `windowUs`, if there is one. */
export function findSlowCycle({ document }: Scenario, windowUs: number): string | undefined {
  for (const { name = "cluster", settings } of systemsOf(document)) {
    const { pauses, ttl = 0 } = settings.options as Cycles;
    const pauseIntervalUs = pauses === undefined ? 0 : Math.round(meanUs(pauses.every));
    if (pauseIntervalUs * MIN_CYCLES > windowUs)
      return `"${name}" pauses about every ${formatDuration(pauseIntervalUs)}`;
    if (ttl * MIN_CYCLES > windowUs) return `entries of "${name}" expire after ${formatDuration(ttl)}`;
  }
  return undefined;
}

/**
 * Describes a Pareto distribution whose tail is too heavy for a confidence interval of the mean latency, if there is one. A delay has
 * an infinite variance up to shape 2. Waiting behind it costs one more moment (Pollaczek–Khinchine), so for `work` the mean wait is
 * infinite up to shape 2, and its variance up to shape 3.
 */
export function findHeavyTail(scenario: Scenario): string | undefined {
  const { network, disk } = compile(scenario);
  const owners = [
    ...systemsOf(scenario.document).map(({ name = "cluster", settings }) => [`"${name}"`, settings] as const),
    ["the network", network] as const,
    ["the disk", disk] as const,
  ];
  for (const [owner, settings] of owners) {
    const shape = findHeavyShape(settings, 2);
    if (shape !== undefined) return `${owner} has a Pareto distribution with shape ${shape}`;
  }
  return undefined;
}

function findHeavyShape(value: unknown, maxShape: number): number | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const distribution = value as Distribution;
  if (distribution.kind === "pareto") return distribution.shape <= maxShape ? distribution.shape : undefined;
  // A long time between pauses, or a long patience, delays no request.
  return Object.entries(value)
    .filter(([key]) => key !== "every" && key !== "patience")
    .map(([key, part]) => findHeavyShape(part, key === "work" ? 3 : maxShape))
    .find((shape) => shape !== undefined);
}

function isChange({ atUs, fault }: PlannedFault): boolean {
  if (fault.do === "reseed") return false;
  const isTemporary = "forUs" in fault && fault.forUs !== undefined;
  return atUs > 0 || isTemporary || (fault.do === "load" && fault.overUs > 0);
}
