import { hashValue, withoutKeys } from "../../base/index.ts";
import type { PlannedFault } from "../../runtime/index.ts";
import { checksReferencedBy } from "../claims/claim.ts";
import {
  callWindowsOf,
  costWindowsOf,
  needsHistory,
  requestedMetrics,
  requiresRecovery,
  samplingOf,
  trackedGaugesOf,
} from "../compile/recording.ts";
import { planOf, enabledFaults } from "../compile/plan.ts";
import { isEndpointCheck } from "../evaluate/checks.ts";
import type { Scenario } from "../scenario.ts";

/** A scenario and the seed that it runs with. */
export interface SeededScenario {
  readonly scenario: Scenario;
  readonly seed: string;
}

/**
 * Returns the earliest virtual time at which two runs may differ, in microseconds. This is the time of the first fault
 * that only one of the runs has. Returns 0 if the seeds or any other inputs differ, and Infinity if nothing differs.
 *
 * Before that time, the runs have identical events. Merely scheduling a fault does not change the order of other
 * events, because faults are ordered separately from other simultaneous events (docs/decisions.md, 8).
 */
export function divergeUs(before: SeededScenario, after: SeededScenario): number {
  const isSameLength = before.scenario.untilUs === after.scenario.untilUs;
  return isSameLength ? firstDifferenceUs(before, after) : 0;
}

/**
 * Returns the latest virtual time at which a checkpoint of `before` is also a checkpoint of `after`, in microseconds, or
 * -1 if there is none. Both runs must use `record: "least"`. They may differ in length.
 */
export function sharedPrefixUs(before: SeededScenario, after: SeededScenario): number {
  const recordingOf = ({ scenario }: SeededScenario): string =>
    JSON.stringify([
      needsHistory(scenario) || requestedMetrics(scenario),
      requiresRecovery(scenario),
      Array.from(new Set(scenario.claims.map(({ expect }) => expect))),
    ]);
  if (recordingOf(before) !== recordingOf(after)) return -1;
  return Math.min(firstDifferenceUs(before, after) - 1, before.scenario.untilUs, after.scenario.untilUs);
}

function firstDifferenceUs(before: SeededScenario, after: SeededScenario): number {
  if (before.seed !== after.seed || hashInputs(before) !== hashInputs(after)) return 0;
  const [one, other] = [sortedFaults(before), sortedFaults(after)];
  const limitUs = before.scenario.untilUs;
  for (let index = 0; index < Math.max(one.length, other.length); index++) {
    const [a, b] = [one[index], other[index]];
    if (a !== undefined && b !== undefined && isSame(a, b)) continue;
    const atUs = Math.min(a?.atUs ?? Infinity, b?.atUs ?? Infinity);
    return atUs > limitUs ? Infinity : atUs;
  }
  return Infinity;
}

/**
 * Hashes every input of a run except its seed, its length and its fault plan. The checks and measurements are included because
 * their recorded data is part of a checkpoint. So are the conditions of canaries, which their controllers get at the start.
 */
function hashInputs({ scenario }: SeededScenario): string {
  const { document, checks, claims } = scenario;
  const measured = JSON.stringify([
    samplingOf(scenario),
    trackedGaugesOf(scenario),
    callWindowsOf(scenario),
    document.prices && costWindowsOf(scenario),
    document.run.record === "metrics" && requestedMetrics(scenario),
    checksReferencedBy(claims).filter(isEndpointCheck),
    scenario.replicaOptions.flatMap((options, id) =>
      Object.keys((options as { conditions?: object } | undefined)?.conditions ?? {}).map((text) => [
        id,
        text,
      ]),
    ),
  ]);
  const { lightcone, cluster, services, schemas, network, workload, clients } = document;
  const run = withoutKeys(document.run, ["until"]);
  return hashValue([
    lightcone,
    cluster,
    services,
    schemas,
    network,
    workload,
    clients,
    run,
    checks,
    measured,
  ]);
}

/**
 * Returns the faults that a run with this seed schedules, sorted by time: the scenario's enabled faults and the
 * nemesis's random ones.
 */
function sortedFaults({ scenario, seed }: SeededScenario): PlannedFault[] {
  const plan = planOf(scenario, seed);
  return [...enabledFaults(plan), ...plan.drawn].sort((a, b) => a.atUs - b.atUs);
}

function isSame(one: PlannedFault, other: PlannedFault): boolean {
  return one.atUs === other.atUs && hashValue(one.fault) === hashValue(other.fault);
}
