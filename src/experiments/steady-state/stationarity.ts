import { groupDigits, formatDuration } from "../../base/index.ts";
import { describeFault, type Distribution, type PlannedFault } from "../../runtime/index.ts";
import {
  clientGroupsOf,
  compile,
  hasFailures,
  systemsInUse,
  systemsOf,
  type Scenario,
} from "../../scenario/index.ts";
import { distributionsIn, drawsNeeded } from "../rare-event/unsampled-tail.ts";

/** The workload options that can make the load change over time, such as a start time, an end time or a rate curve. */
interface LoadSchedule {
  readonly rate?: number | readonly (readonly [atUs: number, perUs: number])[];
  readonly from?: number;
  readonly until?: number;
  readonly maxOperations?: number;
  readonly overrides?: Readonly<Record<string, { readonly maxOperations?: number }>>;
  readonly script?: readonly { readonly at: number }[];
}

/**
 * Describes something that the scenario changes during the run: a fault, a rule with a fixed time, a nemesis, a scripted operation or a varying
 * request rate. Returns undefined if there is no such change. A fault that starts at time 0 and never ends or repeats
 * does not count, because the system is the same for the whole run.
 *
 * @param groups - The client groups to consider. Default: all.
 */
export function findScheduledChange(
  scenario: Scenario,
  groups = clientGroupsOf(scenario.document),
): string | undefined {
  const { faults, drawnFaults = [] } = compile(scenario);
  const change = [...faults, ...drawnFaults].find(isChange);
  if (change !== undefined)
    return `the fault "${describeFault(change.fault)}" at ${formatDuration(change.atUs)} changes the system during the run`;
  // Also report any repeating fault. The search above covers only the faults that occur in this run, with this seed. It
  // can miss a repeating fault that would occur in a longer run.
  const repeating = scenario.document.faults.findIndex(
    ({ every, disabled }) => every !== undefined && !disabled,
  );
  if (repeating >= 0) {
    const everyUs = scenario.document.faults[repeating]!.every!;
    return `\`faults[${repeating}]\` is scheduled every ${formatDuration(everyUs)}`;
  }
  for (const [name, { at }] of Object.entries(scenario.document.controllers ?? {}))
    if (at !== undefined) return `the rule "${name}" changes the system during the run`;
  if (scenario.document.nemesis !== undefined) return "the nemesis injects faults at random times";
  if (systemsOf(scenario.document).some(hasFailures)) return "`failures` crashes nodes at random times";
  for (const { name = "workload", workload } of groups) {
    const step = (workload as LoadSchedule).script?.find(({ at }) => at > 0);
    if (step !== undefined) return `"${name}" has a scripted operation at ${formatDuration(step.at)}`;
  }
  const curved = groups.find(({ workload }) => {
    const { rate } = workload as LoadSchedule;
    return typeof rate === "object" && rate.some(([, perUs]) => perUs !== rate[0]![1]);
  });
  return curved && `the request rate of "${curved.name ?? "workload"}" changes during the run`;
}

/**
 * Returns a description of a client group that is active for only part of the run, if there is one.
 *
 * @param warmUpUs - A group that has started by this time counts as active from the start.
 */
export function findTemporaryLoad(
  { document, untilUs }: Scenario,
  groups = clientGroupsOf(document),
  warmUpUs = 0,
): string | undefined {
  for (const { name = "workload", workload } of groups) {
    const { rate, from = 0, until = Infinity, maxOperations, overrides = {} } = workload as LoadSchedule;
    // A group that starts less than one request interval after time 0 still counts as active for the whole run, because
    // such a delay only staggers its requests. For example, a group that sends 10 requests per second may start at 100
    // ms.
    const maxPhaseUs = typeof rate === "number" && rate > 0 ? Math.round(1 / rate) : 0;
    if (from > Math.max(maxPhaseUs, warmUpUs) || until < untilUs)
      return `"${name}" sends requests during only part of the run`;
    if (
      [{ maxOperations: maxOperations }, ...Object.values(overrides)].some(
        (own) => own.maxOperations !== undefined,
      )
    )
      return `"${name}" stops after a fixed number of \`maxOperations\``;
  }
  return undefined;
}

/** Describes a client group that sends its first request after `untilUs`, if there is one. */
export function findLateLoad({ document }: Scenario, untilUs: number): string | undefined {
  for (const { name = "workload", workload } of clientGroupsOf(document)) {
    const { rate, from = 0, until = Infinity } = workload as LoadSchedule;
    const curve = typeof rate === "object" ? rate : [[0, rate] as const];
    const first = curve.findIndex(([, perUs]) => perUs !== 0);
    const startUs = Math.max(from, curve[first - 1]?.[0] ?? 0);
    if (first >= 0 && startUs >= untilUs && startUs < until)
      return `"${name}" starts sending requests at ${formatDuration(startUs)}; remove this client group to measure the system without its load, or start it at 0 to include its load`;
  }
  return undefined;
}

/**
 * Searches the scenario's systems, network and disk for a Pareto distribution that gives latency an infinite variance,
 * which rules out a confidence interval for the mean. Returns a description of the first one, if any.
 *
 * The lower the Pareto `shape` parameter, the heavier the tail. The variance of latency is infinite in these cases:
 *
 * - A plain delay, such as network latency, has a shape of at most 2.
 * - A `serviceTime` has a shape of at most 3. The variance of the queueing delay depends on the third moment of the
 *   service time (Pollaczek–Khinchine).
 *
 * @param draws - If given, also finds any distribution whose variance comes from values that so few draws rarely reach.
 */
export function findHeavyTail(scenario: Scenario, draws?: number): string | undefined {
  const { network, disk } = compile(scenario);
  const owners = [
    ...systemsInUse(scenario.document).map(
      ({ name = "cluster", settings }) => [`"${name}"`, settings] as const,
    ),
    ["the network", network] as const,
    ["the disk", disk] as const,
  ];
  for (const [owner, settings] of owners) {
    const shape = findHeavyShape(settings, 2);
    if (shape !== undefined) return `${owner} has a Pareto distribution with shape ${shape}`;
    const [needed] = draws
      ? distributionsIn(settings).flatMap((one) => drawsNeeded(one, draws, "mean") ?? [])
      : [];
    if (needed !== undefined)
      return `${owner} has a distribution whose tail shows only in about ${groupDigits(Math.round(Number(needed.toPrecision(2))))} requests`;
  }
  return undefined;
}

function findHeavyShape(value: unknown, maxShape: number): number | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const distribution = value as Distribution;
  if (distribution.kind === "pareto") return distribution.shape <= maxShape ? distribution.shape : undefined;
  // Skip the options `interval` (such as the time between a node's pauses) and `queueTimeout`. A very large value of
  // either slows no request down, so a heavy tail there does not affect latency.
  return Object.entries(value)
    .filter(([key]) => key !== "interval" && key !== "queueTimeout")
    .map(([key, part]) => findHeavyShape(part, key === "serviceTime" ? 3 : maxShape))
    .find((shape) => shape !== undefined);
}

function isChange({ atUs, fault }: PlannedFault): boolean {
  if (fault.do === "reseed") return false;
  const isTemporary = "forUs" in fault && fault.forUs !== undefined;
  const isLate = atUs > 0 || ("sentUs" in fault && fault.sentUs > 0);
  return isLate || isTemporary || (fault.do === "load" && fault.rampUs > 0);
}
