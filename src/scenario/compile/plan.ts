import type { PlannedFault } from "../../runtime/index.ts";
import { RandomStreams } from "../../kernel/index.ts";
import { planFaults, type PlannedEntry } from "./fault-plan.ts";
import { planNemesis } from "./nemesis.ts";
import type { Scenario } from "../scenario.ts";
import { sparesOf, systemsOf } from "../topology/systems.ts";

/** All faults of a run, determined before it starts. */
export interface Plan {
  /** The crash of the nodes in `initiallyDown`, which occurs at time 0 before any other fault. */
  readonly initial: readonly PlannedFault[];
  /** The scenario's faults in source order, including disabled ones. */
  readonly entries: readonly PlannedEntry[];
  /** The faults that the nemesis generates. */
  readonly drawn: readonly PlannedFault[];
}

/**
 * Builds the fault plan. Fault times use the random stream `fault-times`, and the nemesis uses the stream `nemesis`.
 */
export function planOf({ document, replicas, untilUs }: Scenario, seed: string): Plan {
  const { faults, nemesis } = document;
  // Most runs in a sweep are short and need no randomness here, so avoid creating the streams.
  const streams = faults.length === 0 && nemesis === undefined ? undefined : new RandomStreams(seed);
  const nodes = systemsOf(document).flatMap(sparesOf);
  return {
    initial: nodes.length === 0 ? [] : [{ atUs: 0, fault: { do: "crash", nodes } }],
    entries: faults.length === 0 ? [] : planFaults(faults, untilUs, streams!.get("fault-times")),
    drawn: nemesis === undefined ? [] : planNemesis(nemesis, replicas, untilUs, streams!.get("nemesis")),
  };
}

/**
 * Returns whether the scenario has neither faults nor a nemesis, in which case the plan does not depend on the seed.
 */
export function isPlanEmpty({ document: { faults, nemesis } }: Scenario): boolean {
  return faults.length === 0 && nemesis === undefined;
}

/** Returns the enabled faults, excluding those of the nemesis. Their order breaks ties between simultaneous faults. */
export function enabledFaults({ initial, entries }: Plan): PlannedFault[] {
  const enabled = entries.filter(({ disabled }) => !disabled);
  return [
    ...initial,
    ...enabled.map(({ atUs, fault, series }) => ({ atUs, fault, ...(series && { series }) })),
  ];
}
