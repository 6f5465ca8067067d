import { formatDuration, valuesOf } from "../base/index.ts";
import { describeFault, measureNode, type Distribution, type PlannedFault } from "../cluster/index.ts";
import { meanUs } from "../kernel/index.ts";
import {
  clientGroupsOf,
  compile,
  programs,
  systemsOf,
  type CycleOptions,
  type Run,
  type Scenario,
} from "../scenario/index.ts";
import { drawsNeeded, MIN_OCCURRENCES, type Estimand } from "./unsampled-tail.ts";

/** The workload options that tie load to a point in time. */
interface LoadSchedule {
  readonly rate?: number | readonly (readonly [atUs: number, perUs: number])[];
  readonly from?: number;
  readonly until?: number;
  readonly operations?: number;
}

/**
 * Returns why a scenario is not stationary (a fault or a load curve), or undefined if it schedules no change.
 * A permanent fault at time 0 is part of the configuration, not a change.
 *
 * @param groups - The client groups to consider; all by default.
 */
export function findScheduledChange(
  scenario: Scenario,
  groups = clientGroupsOf(scenario.document),
): string | undefined {
  const { faults, drawnFaults = [] } = compile(scenario);
  const change = [...faults, ...drawnFaults].find(isChange);
  if (change !== undefined)
    return `the fault "${describeFault(change.fault)}" at ${formatDuration(change.atUs)} changes the system during the run`;
  const curved = groups.find(({ workload }) => {
    const { rate } = workload as LoadSchedule;
    return typeof rate === "object" && rate.some(([, perUs]) => perUs !== rate[0]![1]);
  });
  return curved && `the request rate of "${curved.name ?? "workload"}" changes during the run`;
}

/** Returns a description of a client group that is active for only part of the run, if there is one. */
export function findTemporaryLoad(
  { document, untilUs }: Scenario,
  groups = clientGroupsOf(document),
): string | undefined {
  const temporary = groups.find(({ workload }) => {
    const { from = 0, until = Infinity, operations } = workload as LoadSchedule;
    return from > 0 || until < untilUs || operations !== undefined;
  });
  return temporary && `"${temporary.name ?? "workload"}" sends requests during only part of the run`;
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

interface Branch {
  readonly description: string;
  /** Expected number of occurrences in the run. */
  readonly expected: number;
}

/**
 * Describes the rarest declared random branch (a call's `share`, an operation of a workload mix, the tail of a distribution) if it is
 * expected too few times in a run that recorded its history. Such a branch can dominate the mean without appearing in the sample.
 *
 * @param spanUs - The length of run to extrapolate to; by default the run's own.
 */
export function findRareBranch(
  { scenario, cluster }: Run,
  estimand: Estimand,
  spanUs = cluster.spec.untilUs,
): string | undefined {
  const { network, disk, untilUs } = cluster.spec;
  const tailBranches = (value: unknown, draws: number, owner: string): Branch[] =>
    distributionsIn(value).flatMap((distribution) => {
      const needed = draws > 0 ? drawsNeeded(distribution, (draws * spanUs) / untilUs, estimand) : undefined;
      return needed === undefined
        ? []
        : [
            {
              description: `the tail of a distribution of ${owner}`,
              expected: (MIN_OCCURRENCES * draws) / needed,
            },
          ];
    });
  const invocations = valuesOf(cluster.history).filter(({ type }) => type === "invoke");
  const total = invocations.length;
  const reads = invocations.filter(({ f }) => f === "read").length;
  const fractions = { all: 1, reads: reads / total, writes: 1 - reads / total };
  const ofSystems = systemsOf(scenario.document).flatMap(({ name, program, settings, replicas }) => {
    const owner = `"${name ?? "cluster"}"`;
    const arrived = Object.keys(program.measures ?? {}).indexOf("arrived");
    const requests =
      arrived < 0
        ? total
        : replicas.reduce((sum, one) => sum + measureNode(cluster.nodeNamed(one)!, untilUs)[arrived]!, 0);
    const calls = programs[settings.program]!.calls(settings.options).flatMap(
      ({ system, share = 1, only }) => {
        const expected = requests * fractions[only ?? "all"] * share;
        return share < 1 ? [{ description: `the call from ${owner} to "${system}"`, expected }] : [];
      },
    );
    const { pauses, ...options } = settings.options as CycleOptions;
    const pauseCount = pauses === undefined ? 0 : (replicas.length * untilUs) / meanUs(pauses.every);
    return [
      ...calls,
      ...tailBranches({ ...settings, options }, requests, owner),
      ...tailBranches(pauses, pauseCount, `the pauses of ${owner}`),
    ];
  });
  const ofClients = clientGroupsOf(scenario.document).flatMap(({ name, workload }) => {
    const owner = `"${name ?? "workload"}"`;
    const {
      mix = {},
      rate,
      think,
    } = workload as { mix?: Record<string, number>; rate?: unknown; think?: unknown };
    if (rate === undefined && think === undefined) return [];
    const requests = invocations.filter(({ node }) => cluster.spec.nodes[node]!.group === name).length;
    const sum = Object.values(mix).reduce((all, weight) => all + weight, 0);
    const operations = Object.entries(mix)
      .filter(([, weight]) => weight < sum)
      .map(([f, weight]) => ({
        description: `the operation "${f}" of ${owner}`,
        expected: (requests * weight) / sum,
      }));
    return [...operations, ...tailBranches(workload, requests, owner)];
  });
  // Every request sends at least two messages.
  const [rarest] = [
    ...ofSystems,
    ...ofClients,
    ...tailBranches(network, 2 * total, "the network"),
    ...tailBranches(disk, total - reads, "the disk"),
  ]
    .map((branch) => ({ ...branch, expected: branch.expected * (spanUs / untilUs) }))
    .filter(({ expected }) => expected > 0 && expected < MIN_OCCURRENCES)
    .sort((a, b) => a.expected - b.expected);
  if (rarest === undefined) return undefined;
  const neededUs = Math.ceil((spanUs * MIN_OCCURRENCES) / rarest.expected / 1e6) * 1e6;
  return `${rarest.description} is expected ${Number(rarest.expected.toPrecision(2))} times; ${MIN_OCCURRENCES} occurrences need a run of about ${formatDuration(neededUs)}`;
}

const DISTRIBUTION_KINDS: Readonly<Record<Distribution["kind"], true>> = {
  constant: true,
  uniform: true,
  exponential: true,
  normal: true,
  lognormal: true,
  pareto: true,
  percentiles: true,
  mix: true,
  sum: true,
};

/** Returns the distributions within a value. A long patience delays no request. */
function distributionsIn(value: unknown): Distribution[] {
  if (typeof value !== "object" || value === null) return [];
  const distribution = value as Distribution;
  if (Object.hasOwn(DISTRIBUTION_KINDS, distribution.kind)) return [distribution];
  return Object.entries(value).flatMap(([key, part]) => (key === "patience" ? [] : distributionsIn(part)));
}

function isChange({ atUs, fault }: PlannedFault): boolean {
  if (fault.do === "reseed") return false;
  const isTemporary = "forUs" in fault && fault.forUs !== undefined;
  return atUs > 0 || isTemporary || (fault.do === "load" && fault.overUs > 0);
}
