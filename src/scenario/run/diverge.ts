import { hashValue } from "../../base/index.ts";
import type { PlannedFault } from "../../runtime/index.ts";
import { samplingOf, trackedLevelsOf } from "../compile/requested-metrics.ts";
import { planOf, strikingFaults } from "../compile/plan.ts";
import type { Scenario } from "../scenario.ts";

/** A scenario and the seed that it runs with. */
export interface SeededScenario {
  readonly scenario: Scenario;
  readonly seed: string;
}

/**
 * The earliest virtual time from which two runs may differ, µs: the time of the first fault that is not planned in both;
 * 0 when they have not the same seed, or differ in anything else that a run follows from; Infinity when in nothing.
 *
 * Before a plan's first difference the runs are equal event for event, since a fault has a rank of its own among the events
 * of its time (docs/decisions.md, 8).
 */
export function divergeUs(before: SeededScenario, after: SeededScenario): number {
  if (before.seed !== after.seed || surroundingsOf(before) !== surroundingsOf(after)) return 0;
  const [one, other] = [inOrder(before), inOrder(after)];
  const limitUs = before.scenario.untilUs;
  for (let index = 0; index < Math.max(one.length, other.length); index++) {
    const [a, b] = [one[index], other[index]];
    if (a !== undefined && b !== undefined && isSame(a, b)) continue;
    const atUs = Math.min(a?.atUs ?? Infinity, b?.atUs ?? Infinity);
    return atUs > limitUs ? Infinity : atUs;
  }
  return Infinity;
}

/** Everything besides seed and plan that decides a run. Checks and measurements belong to it, since checkpoints hold their records. */
function surroundingsOf({ scenario }: SeededScenario): string {
  const { document, checks } = scenario;
  const measured = JSON.stringify([samplingOf(scenario), trackedLevelsOf(scenario)]);
  const { lightcone, cluster, services, network, workload, clients, run } = document;
  return hashValue([lightcone, cluster, services, network, workload, clients, run, checks, measured]);
}

/** All effective faults, in order. */
function inOrder({ scenario, seed }: SeededScenario): PlannedFault[] {
  const plan = planOf(scenario, seed);
  return [...strikingFaults(plan), ...plan.drawn].sort((a, b) => a.atUs - b.atUs);
}

function isSame(one: PlannedFault, other: PlannedFault): boolean {
  return one.atUs === other.atUs && hashValue(one.fault) === hashValue(other.fault);
}
