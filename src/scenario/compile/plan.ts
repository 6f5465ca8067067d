import type { PlannedFault } from "../../runtime/index.ts";
import { RandomStreams } from "../../kernel/index.ts";
import { planFaults, type PlannedEntry } from "./fault-plan.ts";
import { planNemesis } from "./nemesis.ts";
import type { Scenario } from "../scenario.ts";
import { sparesOf, systemsOf } from "../topology/systems.ts";

/** Everything that is to happen to a cluster, known before the start. */
export interface Plan {
  /** Crashes at time 0, before anything else of the plan, of nodes that are down from the start. */
  readonly initial: readonly PlannedFault[];
  /** The document's faults in its order, muted ones too. */
  readonly entries: readonly PlannedEntry[];
  /** The nemesis' faults. */
  readonly drawn: readonly PlannedFault[];
}

/** Times of faults are drawn from the stream `fault-times`, the nemesis' plan from the stream `nemesis`. */
export function planOf({ document, replicas, untilUs }: Scenario, seed: string): Plan {
  const { faults, nemesis } = document;
  // Most runs of a sweep draw nothing here, and are short.
  const streams = faults.length === 0 && nemesis === undefined ? undefined : new RandomStreams(seed);
  const nodes = systemsOf(document).flatMap(sparesOf);
  return {
    initial: nodes.length === 0 ? [] : [{ atUs: 0, fault: { do: "crash", nodes } }],
    entries: faults.length === 0 ? [] : planFaults(faults, untilUs, streams!.get("fault-times")),
    drawn: nemesis === undefined ? [] : planNemesis(nemesis, replicas, untilUs, streams!.get("nemesis")),
  };
}

/** Whether the plan is the same with every seed, for want of faults. */
export function isPlanEmpty({ document: { faults, nemesis } }: Scenario): boolean {
  return faults.length === 0 && nemesis === undefined;
}

/** Faults that take effect, without the nemesis' ones, in the order that decides between faults of one time. */
export function strikingFaults({ initial, entries }: Plan): PlannedFault[] {
  const heard = entries.filter(({ disabled }) => !disabled);
  return [
    ...initial,
    ...heard.map(({ atUs, fault, series }) => ({ atUs, fault, ...(series && { series }) })),
  ];
}
